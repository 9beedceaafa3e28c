package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each kind of user-defined type, in each place of a table, through each kind of restore.
class RestoredUserTypesTest {
  private static final String TYPES =
      """
      create type state as enum ('open', 'done'); create domain code as text collate "C";
      create domain open_state as state; create domain states as state[];
      create type pair as (gone int, s state, c code); alter type pair drop attribute gone;
      create domain some_pair as pair; create type span as range (subtype = state);
      create domain inner_code as code; create domain codes as inner_code[];
      create table r (s state)
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          state           | done
          state[]         | {done}
          code            | a
          code[]          | {a}
          inner_code      | a
          codes           | {a}
          open_state      | done
          open_state[]    | {done}
          states          | {done}
          pair            | (done,a)
          pair[]          | {"(done,a)"}
          some_pair       | (done,a)
          span            | [open,done)
          span_multirange | {[open,done)}
          r               | (done)
          """)
  void isRestoredWithAClusterADatabaseAndATable(String type, String value) {
    SessionRunner source = new SessionRunner();
    source.run(TYPES);
    // `computed` has the type only in an index, whose expression cannot name a row type.
    source.run(
        """
        create table keyed (v %1$s primary key, w %1$s unique, x %1$s);
        create index on keyed (x desc) include (w); create index on keyed (coalesce(x, w));
        create table parted (v %1$s, w %1$s) partition by list (v); create index on parted (w);
        create table part partition of parted for values in ('%2$s');
        create table computed (n int); create index on computed ((case when n > 0 then '%2$s'::%3$s end));
        insert into keyed values ('%2$s', '%2$s', '%2$s'); insert into parted values ('%2$s', '%2$s');
        insert into computed values (1)
        """
            .formatted(type, value, type.equals("r") ? "text" : type));
    MemoryBackup backup = new MemoryBackup(source.storage);

    InMemoryStorage cluster = new InMemoryStorage();
    backup.restore(new RestoreScope(List.of(), "", ""), cluster);
    assertWorks(cluster, value);

    InMemoryStorage tables = new InMemoryStorage();
    new SessionRunner(tables).run("create table shifts_ids (n int)");
    backup.restore(new RestoreScope(List.of("keyed", "parted", "computed", "r"), "", ""), tables);
    assertWorks(tables, value);

    backup.restore(new RestoreScope(List.of("keyed"), "", "twin"), source.storage);
    backup.restore(new RestoreScope(List.of(), "halcyon", "again"), source.storage);
    assertThat(new SessionRunner(source.storage).run("select x from twin")).containsExactly(value);
    new MemoryBackup(source.storage)
        .restore(new RestoreScope(List.of(), "", ""), new InMemoryStorage());
  }

  @Test
  void theFunctionOfADomainMustExistForATable() {
    String function =
        "create function filled(text) returns boolean parallel safe cost 2 return $1 <> ''";
    SessionRunner source = new SessionRunner();
    source.run(function);
    source.run(
        """
        create domain label as text check (filled(value)); create domain title as label;
        create table t (v title); create index i on t (v text_pattern_ops); insert into t values ('a')
        """);
    MemoryBackup backup = new MemoryBackup(source.storage);
    RestoreScope table = new RestoreScope(List.of("t"), "", "");
    SessionRunner target = new SessionRunner();

    assertThatThrownBy(() -> backup.restore(table, target.storage))
        .hasMessageContaining("calls the function public.filled");
    target.run("create table shifts_ids (n int); " + function);
    backup.restore(table, target.storage);
    backup.restore(new RestoreScope(List.of("t"), "", "twin"), target.storage);
    backup.restore(new RestoreScope(List.of(), "halcyon", "again"), source.storage);

    for (SessionRunner sql : List.of(target, SessionRunner.inDatabase(source.storage, "again"))) {
      assertThat(sql.run("select v from t")).containsExactly("a");
      assertThat(sql.sqlState("insert into t values ('')")).isEqualTo("23514");
      assertThat(sql.sqlState("drop function filled")).isEqualTo("2BP01");
      assertThat(
              sql.run(
                      "select pg_get_indexdef('i'::regclass), pg_get_functiondef('filled'::regproc)")
                  .getFirst())
          .contains("text_pattern_ops", "PARALLEL SAFE COST 2");
    }
  }

  private static void assertWorks(InMemoryStorage storage, String value) {
    SessionRunner sql = new SessionRunner(storage);
    for (String column : List.of("v", "w", "x", "coalesce(x, w)")) {
      assertThat(sql.run("select v from keyed where %s = (select w from part)".formatted(column)))
          .containsExactly(value);
    }
    assertThat(sql.sqlState("insert into keyed select * from keyed")).isEqualTo("23505");
    sql.run("insert into parted select * from parted; insert into computed values (2)");
    assertThat(sql.run("select v from part")).containsExactly(value, value);
  }
}
