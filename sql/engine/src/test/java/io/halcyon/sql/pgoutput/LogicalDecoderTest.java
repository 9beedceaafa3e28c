package io.halcyon.sql.pgoutput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.EngineRunner;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogicalDecoderTest {
  private final DecodedDatabase db = new DecodedDatabase();

  /// Transactions are then decoded from their net changes.
  private void withoutChangeRecords() {
    EarlierForms.withoutChangeRecords(db.storage);
  }

  @Test
  void objectsHaveTheNamesOfTheCatalogAtTheChange() {
    db.commit("create type holder as (t regtype); create table k (r regclass, h holder)");
    db.publish("table k");
    db.commit(
        "create table later (); create type mood as enum ()",
        "insert into k values ('later', row('mood'))",
        "alter table later rename to renamed",
        "insert into k values ('renamed', null)");

    assertThat(db.transactions)
        .containsExactly("I k N(public.later,(public.mood))", "I k N(public.renamed,)");
  }

  @Test
  void anErasurePublishesNothing() {
    db.commit(
        """
        create type pair as (kept int, gone text); create table k (id int primary key, p pair);
        create table clicks (page int, address text);
        insert into clicks values (1, 'a'); insert into k values (1, (1, 'b'))
        """);
    db.publish("all tables");
    db.commit("alter table clicks drop address; alter type pair drop attribute gone");
    db.atOneTimestamp(() ->
        new EngineRunner(db.storage).engine.erasure(Supplier::get).deleteCopies(db.storage.now));
    db.commit("update k set p = p");

    assertThat(db.transactions).containsExactly("U k N(1,(1))");
  }

  @Test
  void oldRowsFollowTheReplicaIdentity() {
    db.commit(
        """
        create table k (id int primary key, v text);
        create table f (a int, b text); alter table f replica identity full;
        create table i (code text not null unique, v int);
        alter table i replica identity using index i_code_key
        """);
    db.publish("all tables");
    db.commit(
        "insert into k values (1, 'a'); insert into f values (1, null); insert into i values ('x', 1)",
        "update k set v = 'b'; update f set b = 'c'; update i set code = 'y'",
        "update k set id = 2",
        "begin; insert into k values (9, 'never'); rollback",
        "delete from k; delete from f; delete from i");

    assertThat(db.transactions)
        .containsExactly(
            "I k N(1,a); I f N(1,); I i N(x,1)",
            "U k N(1,b); U f O(1,) N(1,c); U i K(x,) N(y,1)",
            "U k K(1,) N(2,b)",
            "D k K(2,); D f O(1,c); D i K(y,)");
  }

  @Test
  void configurationsAreSentByName() {
    db.commit("create table t (id int primary key, c regconfig)");
    db.publish("table t");
    db.commit(
        "create text search configuration own (copy = simple)",
        "insert into t values (1, 'own'), (2, 'french')");

    assertThat(db.transactions).containsExactly("I t N(1,public.own); I t N(2,french)");
  }

  @Test
  void uniqueValuesAreReleasedBeforeTheyAreTaken() {
    withoutChangeRecords();
    db.commit(
        """
        create table u (id int primary key, n int unique);
        insert into u values (1, 1), (2, 2), (3, 3);
        create table p (id int primary key, who text, active bool);
        create unique index on p (lower(who)) where active;
        insert into p values (1, 'A', false), (2, 'a', true)
        """);
    db.publish("all tables");
    db.commit(
        "update u set n = 4 where id = 3; update u set n = 3 where id = 2; update u set n = 2 where id = 1",
        "update u set n = 0 where id = 1; update u set n = 2 where id = 2; update u set n = 3 where id = 1",
        "delete from u where id = 3; insert into u values (0, 4)",
        "update p set active = false where id = 2; update p set active = true where id = 1");

    assertThat(db.transactions)
        .containsExactly(
            "U u N(3,4); U u N(2,3); U u N(1,2)",
            "D u K(1,); U u N(2,2); I u N(1,3)",
            "D u K(3,); I u N(0,4)",
            "U p N(2,a,f); U p N(1,A,t)");
  }

  @Test
  void rowFiltersAndColumnListsApplyToBothVersionsOfARow() {
    db.commit(
        """
        create table t (id int primary key, zone text not null, v int, secret text);
        create unique index zoned on t (id, zone); alter table t replica identity using index zoned
        """);
    db.publish("table t (id, zone, v) where (zone = 'eu')");
    db.commit(
        "insert into t values (1, 'eu', 0, 's'), (2, 'us', 0, 's')",
        "update t set v = 1",
        "update t set zone = case zone when 'eu' then 'us' else 'eu' end",
        "delete from t where id = 1");

    assertThat(db.transactions)
        .containsExactly("I t N(1,eu,0)", "U t N(1,eu,1)", "D t K(1,eu,); I t N(2,eu,1)");
  }

  @Test
  void onlyATruncateStatementSendsATruncate() {
    db.commit(
        """
        create table parent (id int primary key, v int); insert into parent values (1, 1), (2, 2);
        create table child (id int primary key, parent int references parent)
        """);
    db.publish("all tables");
    db.commit(
        "alter table parent alter v type bigint",
        "reindex table child",
        "reindex table parent",
        "alter table parent alter v type bigint using v + 0 * id",
        "begin; savepoint s; truncate parent cascade; rollback to s; reindex table parent; commit",
        "update parent set v = 7 where id = 2; alter table parent alter v type numeric",
        "truncate parent cascade",
        "insert into parent values (3, 3)",
        "truncate parent, child; insert into parent values (4, 4)",
        "alter publication p set (publish = 'insert')",
        "truncate parent, child; insert into parent values (5, 5)");

    assertThat(db.transactions)
        .containsExactly(
            "U parent N(2,7)",
            "T child parent",
            "I parent N(3,3)",
            "T child parent; I parent N(4,4)",
            "I parent N(5,5)");
  }

  @Test
  void partitionsArePublishedAsTheirRootOnRequest() {
    db.commit(
        """
        create table r (id int primary key, v text) partition by range (id);
        create table r1 partition of r for values from (0) to (10)
        """);
    db.publish("table r with (publish_via_partition_root)");
    db.commit(
        "insert into r values (1, 'a')",
        "create table r2 (v text, id int primary key)",
        "alter table r attach partition r2 for values from (10) to (20)",
        "update r set id = 11",
        "truncate r1",
        "drop table r1",
        "truncate r");

    assertThat(db.transactions).containsExactly("I r N(1,a)", "D r K(1,); I r N(11,a)", "T r");
  }

  @Test
  void rowsThatNoSubscriberWouldGetCannotBeAttached() {
    db.commit(
        """
        create table r (id int primary key) partition by range (id);
        create table mid (id int primary key) partition by range (id);
        create table leaf partition of mid default; insert into mid values (1)
        """);
    db.publish("table r with (publish_via_partition_root)");
    String attach = "alter table r attach partition mid default";

    assertThatThrownBy(() -> db.commit(attach))
        .hasMessageContaining(
            "the rows of table \"leaf\" would never reach the subscribers of publication \"p\"");

    db.commit("alter publication p add table mid", attach, "insert into r values (2)");
    assertThat(db.transactions).containsExactly("I r N(2)");
  }

  @Test
  void transactionsThatShareATimestampAreSentAsOne() {
    db.commit("create table t (id int primary key)");
    db.publish("all tables");
    db.commit("begin; insert into t values (2); commit; begin; insert into t values (1); commit");

    assertThat(db.transactions).containsExactly("I t N(1); I t N(2)");
  }

  @Test
  void userTypesAreDescribedAndGeneratedColumnsLeftOut() {
    db.commit(
        """
        create type mood as enum ('ok'); create domain positive as int check (value > 0);
        create table t (id positive primary key, m mood, twice int generated always as (id * 2) stored)
        """);
    db.publish("all tables");
    db.commit("insert into t values (1, 'ok')", "alter type mood add value 'no'");
    db.commit("insert into t values (2, 'no')");

    assertThat(db.transactions).containsExactly("I t N(1,ok)", "I t N(2,no)");
    assertThat(db.text.descriptions()).startsWith("type .int4", "type public.mood", "t d *id m");
  }

  @Test
  void aRewriteByItselfSendsNothing() {
    db.commit("create table a (v int); create table b (v int); create table log (v int)");
    db.commit("insert into a values (5); insert into b select generate_series(1, 6000)");
    db.publish("all tables");
    db.commit(
        "alter table a add primary key (v)",
        "alter table a alter v type text using 'x' || v; insert into log values (1)",
        "alter table b add id serial primary key",
        "insert into a values ('y')");

    assertThat(db.transactions).containsExactly("I log N(1)", "I a N(y)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          insert, update, delete | D t K(1,); U t N(2,20); I t N(4,4)
          insert                 | I t N(4,4)
          update                 | U t N(2,20)
          delete, truncate       | D t K(1,)
          """)
  void theWritesBesideARewriteAreSent(String operations, String expected) {
    withoutChangeRecords();
    db.commit("create table t (id int primary key, v int unique)");
    db.commit("insert into t values (1, 1), (2, 2), (3, 3)");
    db.publish("table t with (publish = '%s')".formatted(operations));
    db.commit(
        """
        delete from t where id = 1; alter table t alter id type text, alter v type numeric;
        update t set v = 20 where id = '2'; insert into t values (4, 4)
        """);

    assertThat(db.transactions).containsExactly(expected);
    assertThat(db.warnings).isEmpty();
  }

  @Test
  void rowsWithoutAKeyAreMatchedByTheColumnsThatARewriteKeeps() {
    withoutChangeRecords();
    db.commit(
        "create table log (v int); create table f (v int); alter table f replica identity full");
    db.commit("insert into log values (1), (1), (2); insert into f values (1), (1), (2)");
    db.publish("all tables");
    db.commit(
        "alter table log add n serial; insert into log values (1, 4)",
        "alter table f alter v type bigint; update f set v = 3 where v = 2; insert into f values (1)");

    assertThat(db.transactions.getFirst()).matches("I log N\\(1,[124]\\)");
    assertThat(db.transactions.getLast().split("; ", -1))
        .containsExactlyInAnyOrder("D f O(2)", "I f N(3)", "I f N(1)");
  }

  @Test
  void aTableIsSentAgainIfARewriteAndWritesLeaveItsOldRowsUnidentified() {
    withoutChangeRecords();
    db.commit("create table t (id text primary key); insert into t values ('a')");
    db.publish("all tables");
    db.commit(
        "alter table t alter id type int using length(id); insert into t values (2)",
        "alter publication p set (publish = 'insert')",
        "delete from t where id = 1; alter table t alter id type uuid using md5(id::text)::uuid");

    assertThat(db.transactions).hasSize(2).startsWith("T t; I t N(1); I t N(2)");
    assertThat(db.transactions.getLast()).startsWith("I t N(c81e728d");
    assertThat(db.warnings).singleElement().asString().contains("\"t\"", "published as inserts");
  }

  @Test
  void anIndexThatFailsOnAnOldRowDoesNotStopTheDecoding() {
    withoutChangeRecords();
    db.commit("create table t (id int primary key, v int); insert into t values (1, 0)");
    db.publish("all tables");
    db.commit("update t set v = 1; create unique index on t ((1 / v))");

    assertThat(db.transactions).containsExactly("U t N(1,1)");
  }

  @Test
  void updatesOfAnExclusionConstraintAreOrdered() {
    withoutChangeRecords();
    db.commit("create table t (id int primary key, r int4range, exclude using gist (r with &&))");
    db.commit("insert into t values (1, '[1,2)'), (2, '[2,3)')");
    db.publish("all tables");
    db.commit(
        "update t set r = '[2,4)' where id = 2",
        "update t set r = '[5,6)' where id = 2; update t set r = '[3,4)' where id = 1");

    assertThat(db.transactions).containsExactly("U t N(2,[2,4))", "U t N(2,[5,6)); U t N(1,[3,4))");
  }

  @Test
  void aLargeTransactionIsSpilledAndItsSpaceReleased() {
    db.commit("create table t (id int primary key, v text)");
    db.publish("all tables");
    db.commit("insert into t select i, repeat('x', 10000) from generate_series(1, 100) i");

    assertThat(db.transactions.getFirst().split("; ", -1)).hasSize(100);
    assertThat(db.space.written()).isGreaterThan(1_000_000);
    assertThat(db.space.bytes()).isZero();
  }

  @Test
  @Tag("slow")
  void moreTablesThanAShardWatchesAreFollowed() {
    db.commit(
        IntStream.range(0, 1_001)
            .mapToObj("create table t%d (id int primary key, v int unique)"::formatted)
            .collect(Collectors.joining(";")));
    db.publish("all tables");
    db.commit("insert into t0 values (1, 1); insert into t1000 values (2, 2)");

    assertThat(db.prefixes()).hasSizeLessThanOrEqualTo(1_000);
    assertThat(db.transactions).containsExactly("I t0 N(1,1); I t1000 N(2,2)");
  }
}
