package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the recorded answers about exclusion constraints do not show
/// (docs/internals/sql-execution.md#constraints).
class ExclusionTest {
  /// Each with what makes two rows rivals.
  private static final List<List<String>> CONSTRAINTS =
      List.of(
          List.of("(r with &&, g with =)", "a.g = b.g and a.r && b.r"),
          List.of("(r with &&) where (g > 0)", "a.g > 0 and b.g > 0 and a.r && b.r"),
          List.of("(r with &&, g with <>)", "a.g <> b.g and a.r && b.r"),
          List.of("(g with <>, r with -|-)", "a.g <> b.g and a.r -|- b.r"),
          List.of(
              "((multirange(r) - '{[9,11]}') with &&)",
              "not isempty(multirange(a.r * b.r) - '{[9,11]}')"));

  private final SessionRunner session = new SessionRunner();
  private int ids;

  /// A table with a constraint is like one without, but that a check fails just if that has rivals.
  @SeededTest(runs = 4)
  void aCommitFailsExactlyWhenRowsConflict(RandomGenerator random) {
    for (List<String> constraint : CONSTRAINTS) {
      session.run(
          "drop table if exists model, t; create table model (id int primary key, g int, r numrange)");
      session.run(
          "create table t (like model including all, constraint c exclude using gist %s initially deferred)"
              .formatted(constraint.getFirst()));
      for (int block = 0; block < 25; block++) {
        session.run("begin");
        for (int step = random.nextInt(4); step >= 0; step--) {
          String change = change(random);
          session.run(change.replace("@", "model"));
          session.run(change.replace("@", "t"));
        }
        List<String> rivals =
            session.run(
                "select a.id from model a, model b where a.id < b.id and " + constraint.getLast());
        assertThat(session.sqlState("commit"))
            .as("rivals %s by %s", rivals, constraint)
            .isEqualTo(rivals.isEmpty() ? null : SqlState.EXCLUSION_VIOLATION);
      }
      session.run("select bt_index_check('c')");
    }
  }

  private String change(RandomGenerator random) {
    return switch (random.nextInt(6)) {
      case 0 -> "delete from @ where r && " + range(random);
      case 1 ->
          "update @ set r = %s where id = %d".formatted(range(random), ids - random.nextInt(4));
      case 2 -> "update @ set g = 2 - g where r && " + range(random);
      default ->
          Stream.generate(() ->
                  "(%d, nullif(%d, 3), %s)".formatted(++ids, random.nextInt(4), range(random)))
              .limit(1 + random.nextInt(3))
              .collect(Collectors.joining(", ", "insert into @ values ", ""));
    };
  }

  private static String range(RandomGenerator random) {
    int from = random.nextInt(30);
    return "numrange(nullif(%d, 0), nullif(%d, 30), '%s')"
        .formatted(
            from, from + random.nextInt(4), List.of("[]", "[)", "(]", "()").get(random.nextInt(4)));
  }

  /// The function's row is checked while the statement's first one, which is not, stands between it
  /// and its rival.
  @Test
  void anUncheckedRowDoesNotHideAConflictFromATriggersInsert() {
    session.run("create table t (id int primary key, r int4range, exclude using gist (r with &&))");
    session.run("insert into t values (1, '[0,10)')");
    session.run(
        """
        create function sneak() returns trigger language plpgsql as $$ begin
          insert into t values (4, '[5,6)');
          delete from t where id = 2;
          return null;
        end $$\
        """);
    session.run(
        "create trigger sneak before insert on t for each row when (new.id = 3) execute function sneak()");

    assertThat(session.sqlState("insert into t values (2, '[3,4)'), (3, 'empty')"))
        .isEqualTo(SqlState.EXCLUSION_VIOLATION);
  }

  @Test
  void aViolationHidesTheConflictingRowFromARoleWithoutSelect() {
    session.run("create table t (r int4range, exclude using gist (r with &&))");
    session.run("insert into t values ('[17,99)'); create role guest; grant insert on t to guest");
    session.run("set role guest");

    Answer.Failure failure =
        Objects.requireNonNull(session.ask("insert into t values ('(,)')").error());

    assertThat(failure.sqlState()).isEqualTo(SqlState.EXCLUSION_VIOLATION);
    assertThat(failure.detail()).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          alter table t add exclude (r with &&); 42809
          alter table t add exclude using gist (r with <<); 0A000
          alter table t add exclude using gist (n with &&); 0A000
          alter table t add exclude (n desc with =); 0A000
          alter table t add exclude (n with =) not valid; 0A000
          alter table t add exclude (other with =); 42703
          alter table t add exclude ((random()) with =); 42P17
          alter table t alter r type text; 42883
          insert into t values (1) on conflict (n, r) do nothing; 42P10
          create table u (like t, foreign key (n, r) references t (n, r)); 42830
          """)
  void invalidUsesOfExclusionConstraintsAreRefused(String statement, String sqlState) {
    session.run("create table t (n int, r int4range, exclude using gist (n with =, r with &&))");

    assertThat(session.sqlState(statement)).isEqualTo(sqlState);
  }

  @Test
  void reindexIsRefusedWhileDeferredChecksArePending() {
    session.run("create table w (r int4range, exclude using gist (r with &&) initially deferred)");
    session.run("begin");
    session.run("insert into w values ('[1,2)')");

    assertThat(session.sqlState("reindex table w")).isEqualTo(SqlState.OBJECT_IN_USE);
  }
}
