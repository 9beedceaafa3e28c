package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests rows that are too large for a shard (docs/internals/mvcc-storage.md#large-values). Clients
/// must see no difference, and no pieces may be orphaned.
@Tag("slow")
class OutOfLineValuesTest {
  private static final int LARGE = 1_200_000;
  private static final int PIECE_BYTES = 512 << 10;

  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void create() {
    sql.run("create table t (id int primary key, n int, a text, b text)");
  }

  private static String large(String letter) {
    return "repeat(%s, %d)".formatted(letter, LARGE);
  }

  /// Returns the stored keys of the table's pieces.
  private List<byte[]> pieces() {
    int storage =
        sql.storage.readSnapshot(CatalogStore::load).all().stream()
            .filter(object -> object instanceof TableDescriptor table && table.name().equals("t"))
            .mapToInt(table -> ((TableDescriptor) table).storage())
            .sum();
    KeyRange all = KeyRange.of(new KeyEncoder().tablePrefix(storage, 0).toBytes());
    return List.copyOf(sql.storage.committed().subMap(all.start(), all.toBefore()).keySet());
  }

  /// The temporary table stores its rows inline and serves as the reference.
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void changesLeaveWhatTheyLeaveOfWholeRowsAndNoPieceMore(int seed) {
    sql.run("create temp table whole (id int primary key, n int, a text, b text)");
    Random random = new Random(seed);
    for (int step = 0; step < 25; step++) {
      int id = random.nextInt(3);
      String value = random.nextInt(4) == 0 ? "'small'" : large("'" + random.nextInt(2) + "'");
      List<String> changes =
          List.of(
              "insert into %s values (ID, 0, VALUE) on conflict do nothing",
              "insert into %s values (ID, 0, VALUE) on conflict (id) do update set b = excluded.a",
              "update %s set a = VALUE where id = ID",
              "update %s set n = 7 where id = ID",
              "update %s set a = b, b = a",
              "update %s set id = mod(id + 1, 3) where id = ID",
              "delete from %s where id = ID",
              "merge into %s t using (values (ID)) v (id) on t.id = v.id when matched then delete"
                  + " when not matched then insert values (v.id, 1, VALUE, VALUE)",
              "with gone as (delete from %1$s where id = ID returning *) insert into %1$s select * from gone");
      String change =
          changes
              .get(random.nextInt(changes.size()))
              .replace("ID", "" + id)
              .replace("VALUE", value);
      assertThat(sql.ask(change.formatted("t")).error() == null)
          .as(change)
          .isEqualTo(sql.ask(change.formatted("whole")).error() == null);
      String all =
          "select id, n, left(a, 1), length(a), right(b, 1), length(b) from %s order by id";
      assertThat(sql.run(all.formatted("t"))).as(change).isEqualTo(sql.run(all.formatted("whole")));
      String values = "select from whole, unnest(array[a, b]) v where length(v) = " + LARGE;
      assertThat(pieces())
          .as(change)
          .hasSize(sql.run(values).size() * Math.ceilDiv(LARGE, PIECE_BYTES));
    }
  }

  @Test
  void aValueThatStaysIsNotWrittenAgainAndOneThatIsNotNeededIsNotRead() {
    sql.run("insert into t values (1, 1, %s), (2, 2, %s)".formatted(large("'a'"), large("'b'")));
    List<byte[]> written = new ArrayList<>();
    sql.storage.committing = written::add;
    sql.run("update t set n = 3 where id = 1");
    assertThat(written).hasSize(1);

    sql.storage.remove(pieces().getFirst());
    assertThat(sql.run("select sum(n) from t")).containsExactly("5");
    assertThat(Stream.of(2, 3).map(n -> sql.ask("select length(a) from t where n = " + n).error()))
        .filteredOn(Objects::nonNull)
        .singleElement()
        .satisfies(error -> assertThat(error.sqlState()).isEqualTo("XX001"));
  }

  @Test
  void shardsLeaveSuchRowsToTheRouter() {
    sql.run("insert into t select g, g % 2, 'a' from generate_series(1, 3000) g");
    sql.run("update t set a = %s where id in (1, 2000, 2001, 3000)".formatted(large("'z'")));
    for (int round = 0; round < 2; round++) {
      sql.storage.evaluatedPages.clear();
      assertThat(sql.run("select count(*) from t")).containsExactly("3000");
      assertThat(sql.run("select n, count(*), max(length(a)) from t group by n order by n"))
          .containsExactly("0,1500," + LARGE, "1,1500," + LARGE);
      assertThat(sql.run("select id from t where a like 'z%' order by id"))
          .containsExactly("1", "2000", "2001", "3000");
      assertThat(sql.run("select id from t order by a desc, id desc limit 2"))
          .containsExactly("3000", "2001");
      assertThat(sql.run("update t set b = 'x' where a > 'y' and n = 0 returning id"))
          .containsExactlyInAnyOrder("2000", "3000");
      assertThat(sql.storage.evaluatedPages).isNotEmpty();
    }
    sql.run("create index l on t (length(a))");
    sql.run("select bt_index_check('l'), bt_index_check('t_pkey')");
    assertThat(sql.run("select id, right(a, 1) from t where length(a) > 1 order by id"))
        .containsExactly("1,z", "2000,z", "2001,z", "3000,z");
  }

  @Test
  void theyFollowChangesOfTheSchemaAndForeignKeys() {
    sql.run("create table parent (id int primary key); insert into parent values (1), (2)");
    sql.run(
        "alter table t add foreign key (n) references parent on delete cascade on update cascade");
    sql.run("insert into t select id, id, %s, %1$s from parent".formatted(large("'a'")));
    sql.run("alter table t alter b type bytea using b::bytea");
    assertThat(sql.run("select length(a), length(b) from t where id = 1"))
        .containsExactly(LARGE + "," + LARGE);
    assertThat(pieces()).hasSize(12);
    sql.run("alter table t drop a");
    sql.run("update parent set id = 3 where id = 1");
    assertThat(pieces()).hasSize(9);
    sql.run("delete from parent");
    assertThat(pieces()).isEmpty();
  }

  @Test
  void manyValuesOfMiddleSizeGoApartToo() {
    String columns =
        IntStream.range(0, 300)
            .mapToObj(i -> "repeat('%d', 4000) as c%d".formatted(i % 10, i))
            .collect(Collectors.joining(", "));
    sql.run("create table many as select " + columns);
    assertThat(sql.run("select md5(m::text) from many m"))
        .isEqualTo(sql.run("select md5(m::text) from (select %s) m".formatted(columns)));
  }
}
