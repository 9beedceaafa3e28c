package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Indexes `WITH (local)`, and the way from an entry to its row that shards take.
class LocalIndexTest {
  private final SessionRunner sql = SessionRunner.spreadingTables();

  /// Returns the tokens of the stored keys of an index of the newest table, by the index's number.
  private List<Long> tokens(int index) {
    byte[] last = sql.storage.committed().lastKey();
    return sql.storage.committed().keySet().stream()
        .filter(key -> Arrays.equals(key, 0, 5, last, 0, 5) && key[6] == index)
        .map(StoredKey::token)
        .toList();
  }

  private void fails(String statement, String state, String message) {
    assertThatThrownBy(() -> sql.run(statement))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state))
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(s)",
        "(s, a)",
        "(s, a desc)",
        "(b, s)",
        "(b, a)",
        "(s, a, b)",
        "(c desc, (s + 1))"
      })
  void entriesHaveTheTokensOfTheirRows(String columns) {
    for (String key :
        List.of(")", ", primary key (a, c))", ", primary key (c, a, b)) distribute by (a, b)")) {
      sql.run(
          "create table t (a numeric, b text, c int, s int, note text"
              + key
              + "; create index i on t "
              + columns
              + " with (local)");
      sql.run(
          "insert into t select i % 7 * 1.0, 'b' || i % 3, i, nullif(i % 3, 2), 'n' from generate_series(1, 40) i");
      sql.run("update t set a = a + 1, s = 1 where c % 5 = 0; delete from t where c > 35");

      assertThat(tokens(2)).hasSize(35).containsExactlyInAnyOrderElementsOf(tokens(1));
      assertThat(
              sql.run(
                  "select a, b, c from t where s = 1 and b = 'b1' and c < 9 order by s, a desc"))
          .containsExactly("4.0,b1,4", "1.0,b1,1", "0.0,b1,7");
      sql.run("select bt_index_check('i'); drop table t");
    }
  }

  @Test
  void itStaysLocalWhenThePrimaryKeyChanges() {
    sql.run(
        "create table t (a int primary key, b int, s int); create index i on t (s, a) with (local)");
    sql.run("insert into t select i, -i, 0 from generate_series(1, 20) i");
    sql.run("alter table t drop constraint t_pkey, add primary key (b)");

    assertThat(tokens(2)).hasSize(20).containsExactlyInAnyOrderElementsOf(tokens(1));
  }

  @Test
  void theCatalogAndPlansShowIt() {
    sql.run("create table t (id int primary key, s int, n int)");
    sql.run("create index i on t (s) include (n) with (local = on, fillfactor = 90) where n > 0");
    sql.run("create index j on t (n) with (local = off)");
    sql.run("create table u (like t including indexes)");

    assertThat(sql.run("select pg_get_indexdef('i'::regclass)"))
        .singleElement()
        .asString()
        .startsWith(
            "CREATE INDEX i ON public.t USING btree (s) INCLUDE (n) /* halcyon: local */ WHERE");
    assertThat(
            sql.run(
                "select relname, reloptions from pg_class where reloptions is not null order by 1"))
        .containsExactly("i,{local=true}", "u_s_n_idx,{local=true}");
    assertThat(
            String.join(
                "\n", sql.run("explain select * from t where s = 1 and n > 0 order by id limit 3")))
        .contains("Scan using i on t", "Shards: all")
        .doesNotContain("Sort");
  }

  @Test
  void whatCannotBeLocalIsRefused() {
    sql.run("create table t (id int primary key, s int)");

    fails(
        "create unique index on t (s) with (local)",
        "0A000",
        "a unique index cannot be declared local");
    fails("alter table t add unique (s) with (local)", "0A000", "cannot be declared local");
    fails("alter table t add exclude (s with =) with (local)", "0A000", "cannot be declared local");
    fails("create index on t (s) with (local = maybe)", "22023", "maybe");
    fails("create index on t (s) with (local, local = false)", "22023", "more than once");
    sql.run("create index i on t (s)");
    fails("alter index i set (local = true)", "0A000", "not supported");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "smallint|-3",
        "bigint|5000000000",
        "text|é",
        "char(4)|a",
        "numeric|1.500",
        "real|-0",
        "boolean|t",
        "uuid|a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11",
        "timestamptz|2020-01-01",
        "date|2020-01-01",
        "interval|1 mon",
        "timetz|10:00+02",
        "bytea|ab",
        "inet|10.0.0.1",
        "jsonb|[1.0]",
        "int4range|[1,3)",
        "int[]|{1,NULL}",
        "mood|glad",
        "mood[]|{glad}",
        "positive|7"
      })
  void shardsDeriveTheKeyOfARowFromItsEntry(String type, String value) {
    sql.run(
        "create type mood as enum ('sad', 'glad'); create domain positive as int check (value > 0)");
    sql.run(
        "create table t (k %s, n int, a int unique, b int, c int, note text, primary key (k, n))"
            .formatted(type));
    sql.run("create index on t (b); create index on t (c, k desc) with (local)");
    sql.run("insert into t values ('%s', 9, 1, 2, 3, 'found')".formatted(value));
    List<byte[]> derived = new ArrayList<>();
    sql.storage.joinedRows = derived;

    for (String predicate : List.of("a = 1", "b = 2", "c = 3")) {
      assertThat(sql.run("select note from t where " + predicate)).containsExactly("found");
    }
    assertThat(derived).hasSize(3).allMatch(sql.storage.committed()::containsKey);
  }
}
