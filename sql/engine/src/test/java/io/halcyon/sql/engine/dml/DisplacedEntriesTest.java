package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.random.RandomGenerator;

/// A table with a deferrable unique constraint is, whatever is done to it, like one without any
/// index; but that a check fails just if that one has a value twice
/// (docs/internals/sql-execution.md#constraints).
class DisplacedEntriesTest {
  private static final int IDS = 12;
  private static final int VALUES = 8;

  private final SessionRunner session = new SessionRunner();

  private static String change(RandomGenerator random) {
    int id = random.nextInt(IDS);
    int one = random.nextInt(VALUES);
    int other = random.nextInt(VALUES);
    return switch (random.nextInt(9)) {
      case 0, 1 ->
          "insert into @ select %d, %d, 0 where not exists (select from @ where id = %1$d)"
              .formatted(id, one);
      case 2 -> "update @ set v = %d where id = %d".formatted(one, id);
      case 3 -> "update @ set v = %d - v where v in (%d, %d)".formatted(one + other, one, other);
      // Only within one batch of rows can primary keys change places.
      case 4 ->
          "update @ set id = %d - id where id in (%d, %d)".formatted(IDS - 1, id, IDS - 1 - id);
      case 5 -> "update @ set n = n + 1, v = nullif(v, %d) where v <= %d".formatted(other, one);
      case 6 -> "delete from @ where id = " + id;
      case 7 ->
          "delete from @ a using @ b where a.v = b.v and a.id %s b.id"
              .formatted(random.nextBoolean() ? "<" : ">");
      default ->
          "with gone as (delete from @ where v = %d returning *) insert into @ select id, %d, n from gone"
              .formatted(one, other);
    };
  }

  @SeededTest(runs = 12)
  void aCheckFailsJustIfAValueIsThereTwice(RandomGenerator random) {
    session.run("create table model (id int primary key, v int, n int)");
    session.run(
        "create table t (id int primary key, v int, n int, constraint c unique (v) include (n) initially deferred)");
    for (int block = 0; block < 12; block++) {
      session.run("begin; savepoint s");
      for (int step = random.nextInt(14); step > 0; step--) {
        step(random);
        requireAlike("select * from @ where v = %d order by id".formatted(random.nextInt(VALUES)));
        requireAlike("select v, id from @ where v >= 0 order by v, id");
      }
      check("commit");
      requireAlike("select * from @ order by id");
      session.run("select bt_index_check('c')");
    }
  }

  private void step(RandomGenerator random) {
    switch (random.nextInt(10)) {
      case 0 -> session.run("savepoint s");
      case 1 -> session.run("rollback to s");
      case 2 ->
          session.run(
              check("set constraints c immediate")
                  ? "set constraints c deferred"
                  : "rollback to s");
      default -> {
        String change = change(random);
        session.run(change.replace("@", "model"));
        session.run(change.replace("@", "t"));
      }
    }
  }

  /// Returns whether it has passed.
  private boolean check(String statement) {
    boolean unique =
        session.run("select count(v) = count(distinct v) from model").equals(List.of("t"));
    Answer.Failure failure = session.ask(statement).error();
    assertThat(failure == null ? null : failure.sqlState())
        .isEqualTo(unique ? null : SqlState.UNIQUE_VIOLATION);
    return unique;
  }

  private void requireAlike(String query) {
    assertThat(session.run(query.replace("@", "t")))
        .as(query)
        .isEqualTo(session.run(query.replace("@", "model")));
  }
}
