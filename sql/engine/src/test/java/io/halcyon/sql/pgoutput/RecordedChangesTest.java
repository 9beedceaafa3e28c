package io.halcyon.sql.pgoutput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.table.write.ChangeRecords;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `StreamComparisonIT` compares such transactions with PostgreSQL.
class RecordedChangesTest {
  private final DecodedDatabase db = new DecodedDatabase();

  private long records() {
    return db.storage.committed().keySet().stream()
        .filter(key -> ChangeRecords.isKey(key, DatabaseDescriptor.FIRST_ID))
        .count();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          insert into t values (9, 9), (3, 3); delete from t where id = 9 | I t N(9,9); I t N(3,3); D t K(9,)
          update t set v = 5 where id = 1; update t set v = 6 where id = 1 | U t N(1,5); U t N(1,6)
          insert into t values (2, 5), (4, 4), (1, 6), (3, 3) on conflict (id) do update set v = excluded.v | U t N(2,5); I t N(4,4); U t N(1,6); I t N(3,3)
          update t set id = 7 where id = 1 | U t K(1,) N(7,1)
          update t set id = id + 1 | U t K(2,) N(3,2); U t K(1,) N(2,1)
          update t set v = v + 1 | U t N(2,3); U t N(1,2)
          update t set v = v - 1 | U t N(1,0); U t N(2,1)
          update t set v = 3 - v | D t K(1,); U t N(2,1); I t N(1,2)
          insert into t values (3, 3); truncate t; insert into t values (4, 4) | I t N(3,3); T t; I t N(4,4)
          delete from t where id = 1; drop table t | D t K(1,)
          insert into t values (3, 3); alter table t rename to u; alter table u drop v; insert into u values (4) | I t N(3,3); I u N(4)
          insert into t values (3, 3); alter table t alter v type text using concat('x', v); update t set id = 4 where id = 3 | I t N(3,3); U t K(3,) N(4,x3)
          alter table t replica identity full; delete from t where id = 1; alter table t replica identity default | D t O(1,1)
          alter publication p set (publish = 'insert'); delete from t; alter publication p set (publish = 'insert, delete'); insert into t values (3, 3) | I t N(3,3)
          drop publication p; create publication p for all tables; insert into t values (3, 3) | I t N(3,3)
          create table n as select 1 a; insert into n values (2); drop table n | I n N(1); I n N(2)
          create type e as enum ('a'); create table n (v e); insert into n values ('a'); alter type e rename value 'a' to 'b'; insert into n values ('b') | I n N(a); I n N(b)
          insert into t values (3, 3); savepoint s; alter table t add w int; insert into t values (4, 4); rollback to s; insert into t values (5, 5) | I t N(3,3); I t N(5,5)
          alter table t add w int; savepoint s; insert into t values (4, 4); rollback to s; insert into t values (5, 5, 5) | I t N(5,5,5)
          """)
  void eachChangeIsSentInOrderWithTheCatalogOfItsTime(String statements, String expected) {
    db.commit(
        "create table t (id int primary key, v int unique); insert into t values (1, 1), (2, 2)");
    db.publish("all tables");
    db.commit("begin; " + statements + "; commit");

    assertThat(db.transactions).containsExactly(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          exclude using gist (int4range(v, v + 2) with &&) | v + 100 | U t N(1,110); U t N(2,120); U t N(3,130)
          exclude using gist (int4range(v, v + 2) with &&) | v + 1 | U t N(1,11); U t N(2,21); U t N(3,31)
          exclude using gist (int4range(v, v + 2) with &&) | v + 9 | U t N(3,39); U t N(2,29); U t N(1,19)
          exclude using gist (int4range(v, v + 2) with &&) | 41 - v | D t K(1,); U t N(2,21); U t N(3,11); I t N(1,31)
          exclude using gist (int4range(v, v + 2) with &&) where (v > 15) | v - 10 | U t N(1,0); U t N(2,10); U t N(3,20)
          exclude using btree (v with =) | v + 10 | U t N(3,40); U t N(2,30); U t N(1,20)
          create unique index on t (tens(v)) | v + 100 | U t N(1,110); U t N(2,120); U t N(3,130)
          create unique index on t (tens(v)) | v + 1 | U t N(1,11); U t N(2,21); U t N(3,31)
          create unique index on t (tens(v)) | v + 11 | U t N(3,41); U t N(2,31); U t N(1,21)
          create unique index on t (tens(v)) | 41 - v | D t K(1,); U t N(2,21); U t N(3,11); I t N(1,31)
          """)
  void onlyACycleOfUpdatesIsBrokenUp(String constraint, String value, String expected) {
    db.commit(
        """
        create function tens(n int) returns int immutable language plpgsql as 'begin return n / 10; end';
        create table t (id int primary key, v int); insert into t values (1, 10), (2, 20), (3, 30)
        """,
        constraint.startsWith("create") ? constraint : "alter table t add " + constraint);
    db.publish("all tables");
    db.commit("update t set v = " + value);

    assertThat(db.transactions).containsExactly(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update t set v = v + 10",
        "with u as (update t set v = v + 10 returning id) select count(*) from u",
        """
        merge into t using generate_series(0, 3000) g on id = g
        when not matched then insert values (g, 30000) when matched and g = 3000 then delete
        """
      })
  void aConflictThatASubscriberWouldFindAcrossBatchesIsRefused(String statement) {
    db.commit(
        "create table t (id int primary key, v int, exclude using gist (int4range(v, v + 2) with &&))",
        "insert into t select g, 10 * g from generate_series(1, 3000) g");
    db.publish("all tables");

    assertThatExceptionOfType(SqlError.class)
        .isThrownBy(() -> db.commit(statement))
        .extracting(SqlError::sqlState)
        .isEqualTo("23P01");
    db.commit("update t set v = v + 1");
    assertThat(db.transactions).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter publication p rename to q / insert into t values (2) / alter publication q rename to p",
        "drop publication p / delete from t / create publication p for all tables",
        "drop publication p / truncate t / create publication p for all tables",
        "drop publication p / delete from t; create publication p for all tables",
        "delete from t; drop publication p / create publication p for all tables",
        "alter publication p rename to q; delete from t; alter publication q rename to p",
        "drop publication p; delete from t; create publication p for all tables"
      })
  void aStreamFailsAtAChangeWhileItsPublicationIsMissing(String transactions) {
    db.commit("create table t (id int primary key); insert into t values (1)");
    db.publish("all tables");

    assertThatExceptionOfType(SqlError.class)
        .isThrownBy(() -> db.decodeAhead(transactions.split(" / ", -1)))
        .extracting(SqlError::sqlState)
        .isEqualTo("42704");
    assertThat(db.transactions).isEmpty();
  }

  @Test
  void aStreamPassesAPublicationThatWasMissingWithoutAChange() {
    db.commit("create table t (id int primary key)");
    db.publish("all tables");
    db.decodeAhead(
        "drop publication p", "create publication p for table t", "insert into t values (1)");

    assertThat(db.transactions).containsExactly("I t N(1)");
  }

  @Test
  void aStreamHasTheChangesFromBeforeItsPublicationGotItsName() {
    db.commit("create table t (id int primary key); create publication former for table t");
    db.decodeAhead("insert into t values (1)", "alter publication former rename to p");

    assertThat(db.transactions).containsExactly("I t N(1)");
  }

  @Test
  void aSwapUnderADeferrableConstraintStaysUpdates() {
    db.commit("create table t (id int primary key, v int unique deferrable)");
    db.commit("insert into t values (1, 1), (2, 2)");
    db.publish("all tables");
    db.commit("update t set v = 3 - v");

    assertThat(db.transactions).containsExactly("U t N(1,2); U t N(2,1)");
  }

  @Test
  void unpublishedTablesWriteNoChangeRecords() {
    db.commit(
        "create table t (id int primary key, v int); create table other (id int primary key)");
    db.publish("table other");
    String work =
        """
        insert into t select i, i from generate_series(1, 20) i; update t set id = id + 100;
        update t set v = 0; delete from t
        """;
    long before = records();
    db.commit(work);
    assertThat(records()).isEqualTo(before);
  }

  @Test
  void aSingleChangeHasNoRecordAndASmallTransactionHasOne() {
    db.commit("create table t (id int primary key, v int)");
    db.publish("table t");
    long before = records();
    db.commit("insert into t values (1, 1)", "update t set v = 2", "delete from t");
    assertThat(records()).isEqualTo(before);

    db.commit("insert into t values (1, 1), (2, 2); update t set v = 3; delete from t");
    assertThat(records()).isEqualTo(before + 1);
    assertThat(db.transactions).hasSize(4).startsWith("I t N(1,1)", "U t N(1,2)", "D t K(1,)");
  }

  @Test
  void transactionsWithAndWithoutRecordsShareATimestamp() {
    db.commit("create table t (id int primary key); insert into t values (1)");
    db.publish("table t");
    db.atOneTimestamp(() -> {
      var _ = db.sql.run("insert into t values (5), (4)");
      EarlierForms.withoutChangeRecords(db.storage);
      var _ = db.sql.run("insert into t values (3), (2); delete from t where id = 1");
    });

    assertThat(db.transactions).containsExactly("I t N(5); I t N(4); D t K(1); I t N(2); I t N(3)");
  }

  @Test
  void writesFromBeforeAConcurrentPublicationAreNotLost() {
    db.commit("create table t (id int primary key, v int)");
    SessionRunner writer = new SessionRunner(db.storage);
    var _ = writer.run("begin; insert into t values (1, 1), (2, 2)");
    db.publish("all tables");
    db.atOneTimestamp(() -> {
      var _ = writer.run("update t set v = 3 where id = 1; commit");
    });

    assertThat(db.transactions).containsExactly("I t N(1,3); I t N(2,2)");
  }

  @Test
  void theRecordsOfAPinnedTableStayInItsGroupAndKeepTheirOrder() {
    db.commit(
        "create tablespace eu with (labels = 'region=eu')",
        "create table pinned (v text) tablespace eu; create table t (id int)");
    db.publish("all tables");
    db.commit(
        """
        insert into t values (1); insert into pinned values ('private'); insert into t values (2);
        drop table pinned
        """);

    assertThat(db.transactions).containsExactly("I t N(1); I pinned N(private); I t N(2)");
    assertThat(db.storage.committed().entrySet())
        .filteredOn(
            each -> new String(each.getValue(), StandardCharsets.ISO_8859_1).contains("private"))
        .isNotEmpty()
        .allMatch(each -> StoredKey.group(each.getKey()) != 0);
    assertThat(db.prefixes()).allMatch(prefix -> StoredKey.group(prefix) == 0);
  }

  @Test
  void aPinnedTableIsSentThoughOnlyItsWriterSawItPublished() {
    db.commit(
        "create tablespace eu with (labels = 'region=eu')",
        "create table pinned (v text) tablespace eu; create table t (id int)");
    db.publish("table t");
    db.commit(
        """
        alter publication p add table pinned; insert into pinned values ('a');
        alter publication p drop table pinned; insert into pinned values ('b')
        """,
        "alter publication p add tables in schema public; drop table pinned",
        """
        create table brief (v text) tablespace eu; insert into brief values ('c'); drop table brief
        """);

    assertThat(db.transactions).containsExactly("I pinned N(a)", "I brief N(c)");
    assertThat(db.prefixes()).allMatch(prefix -> StoredKey.group(prefix) == 0);
  }

  @Test
  void aBulkLoadKeepsItsPlaceAndItsRowsAsLoaded() {
    db.commit("create table log (n int)");
    db.publish("all tables");
    db.commit(
        """
        insert into log values (1); create table t (id int primary key, v int);
        insert into t select i, 0 from generate_series(1, 5000) i;
        update t set v = 1 where id = 1; alter table t alter v type text; insert into log values (2)
        """);

    assertThat(List.of(db.transactions.getFirst().split("; ", -1)))
        .hasSize(5_003)
        .startsWith("I log N(1)", "I t N(1,0)")
        .endsWith("I t N(5000,0)", "U t N(1,1)", "I log N(2)");
  }

  @Test
  void aValueThatIsLargerThanARecordSurvivesItsRow() {
    db.commit("create table t (id int primary key, v text); alter table t replica identity full");
    db.publish("all tables");
    db.commit("insert into t values (1, repeat('x', 1200000)); delete from t");

    String row = "(1," + "x".repeat(1_200_000) + ")";
    assertThat(db.transactions.equals(List.of("I t N" + row + "; D t O" + row))).isTrue();
  }
}
