package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.memory.PreparedMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The settings, savepoints and cursors of all sessions together have a bound.
class SettingMemoryTest {
  private static final String LARGE =
      "select set_config('my.big', repeat('x', 200000), false) = ''";

  private final PreparedMemory memory = new PreparedMemory(4 << 20);
  private final SessionRunner session = another();

  private SessionRunner another() {
    return new SessionRunner(memory, Map.of());
  }

  private static void assertRefused(Answer.@Nullable Failure failure) {
    assertThat(failure).isNotNull();
    assertThat(Objects.requireNonNull(failure).sqlState()).isEqualTo("53200");
    assertThat(failure.message()).isEqualTo("out of memory for settings and savepoints");
  }

  @Test
  void sessionsShareIt() {
    List<SessionRunner> others = new ArrayList<>();
    Answer.Failure refused = null;
    while (refused == null && others.size() < 30) {
      others.add(another());
      refused = others.getLast().ask(LARGE).error();
    }
    assertRefused(refused);
    assertThatThrownBy(() -> new SessionRunner(memory, Map.of("my.big", "x".repeat(400_000))))
        .hasMessageStartingWith("out of memory");
    session.run("begin; set local my.small = 'yes'; savepoint s; commit");

    others.getFirst().run("reset my.big");
    session.run(LARGE);
    others.forEach(SessionRunner::close);
    session.close();
    assertThat(memory.bytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        LARGE + "; savepoint s",
        "select set_config('my.n%1$d', repeat('x', 200000), false) = ''; set local my.n%1$d = ''"
      })
  void whatATransactionKeepsOfThemCounts(String step) {
    session.run("begin");
    Answer.Failure refused = null;
    for (int i = 0; refused == null && i < 30; i++) {
      refused = session.ask(step.formatted(i)).error();
    }
    assertRefused(refused);
    session.run("rollback");
    assertThat(memory.bytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"select 1", "select large", "execute 'select $1' using large"})
  void cursorsCountUntilTheyAreClosed(String query) {
    String loop =
        "do $$ declare c refcursor; large text := repeat('x', 200000); begin for i in 1..%d loop c := null; open c for %s; %s end loop; end $$";
    int times = query.contains("large") ? 30 : 1_000;
    session.run(loop.formatted(times, query, "close c;"));

    Answer.Failure refused = session.ask(loop.formatted(times, query, "")).error();

    assertThat(Objects.requireNonNull(refused).sqlState()).isEqualTo("53200");
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void whatIsReplacedOrSharedDoesNot() {
    session.run("begin");
    for (int i = 0; i < 100; i++) {
      session.run(LARGE);
    }
    for (int i = 0; i < 500; i++) {
      session.run("savepoint s; set local my.small = " + i);
    }
    session.run("commit");
  }
}
