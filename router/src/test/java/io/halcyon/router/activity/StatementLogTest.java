package io.halcyon.router.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.FakeClock;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.session.Identity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatementLogTest {
  private static final Identity ANN =
      new Identity("ann", "shop", 20_000, 7, true, AuditAndQuotaHook.NONE);
  private final FakeClock clock = new FakeClock();
  private final StatementLog log = new StatementLog(clock, Duration.ofSeconds(1), _ -> {});

  private List<StatementReport> spend(Phase phase, long millis) {
    return RunningStatement.during(
        phase,
        () -> {
          clock.advanceMillis(millis);
          return log.running();
        });
  }

  @Test
  void thePhasesOfASlowStatementAreAllOfItsTime() {
    try (var _ = log.begin(ANN, "UPDATE t SET a = 1", QueryTags.NONE, null)) {
      clock.advanceMillis(1);
      assertThat(spend(Phase.LOCK, 900))
          .extracting(StatementReport::now)
          .containsExactly(Phase.LOCK);
      assertThat(spend(Phase.WRITE, 99))
          .extracting(StatementReport::totalNanos)
          .containsExactly(1_000_000_000L);
    }
    assertThat(log.running()).isEmpty();
    assertThat(log.slow().newestFirst().getFirst().what().nanos())
        .isEqualTo(
            Map.of(Phase.ROUTER, 1_000_000L, Phase.LOCK, 900_000_000L, Phase.WRITE, 99_000_000L));
  }

  @Test
  void aStreamIsNeitherSlowNorTimed() {
    List<Long> timed = new ArrayList<>();
    StatementLog timing = new StatementLog(clock, Duration.ofSeconds(1), timed::add);
    try (var _ = timing.begin(ANN, "START_REPLICATION", QueryTags.NONE, null)) {
      RunningStatement.markStream();
      clock.advanceMillis(60_000);
      assertThat(timing.running()).isEmpty();
    }
    assertThat(timing.slow().newestFirst()).isEmpty();
    assertThat(timed).isEmpty();
  }

  @Test
  void quickStatementsAreForgottenAndSlowOnesInTheEnd() {
    log.begin(ANN, "SELECT 1", QueryTags.NONE, null).close();
    assertThat(log.slow().newestFirst()).isEmpty();
    for (int i = 0; i < 60; i++) {
      try (var _ = log.begin(ANN, "TABLE t" + i, QueryTags.NONE, null)) {
        clock.advanceMillis(1_000);
      }
    }
    assertThat(log.slow().newestFirst())
        .hasSize(50)
        .first()
        .extracting(each -> each.what().text())
        .isEqualTo("TABLE t59");
  }

  @Test
  void noConstantOrCommentIsShownNotEvenAPartOfOne() {
    assertThat(Redaction.of("ALTER USER a /* secret */ PASSWORD 'secret' -- secret"))
        .isEqualTo("ALTER USER a PASSWORD ?");
    assertThat(Redaction.of("SELECT $1, $x$secret$x$, E'se\\'cret', 4.2, X'2A', f(42)"))
        .isEqualTo("SELECT $1, ?, ?, ?, ?, f(?)");
    for (String opening : List.of("'", "$$", "/*", "--", "U&'")) {
      assertThat(Redaction.of("SELECT " + opening + "secret ".repeat(1_000)))
          .startsWith("SELECT")
          .endsWith("...")
          .doesNotContain("secret");
    }
  }

  @Test
  void aPasswordIsNotShownThoughItIsWronglyQuoted() {
    for (String password : List.of("\"secret\"", "secret", "'a'secret''")) {
      assertThat(Redaction.of("alter user a password " + password))
          .isEqualTo("alter user a password ?");
      assertThat(Redaction.of("alter subscription s connection " + password))
          .isEqualTo("alter subscription s connection ?");
    }
    assertThat(Redaction.of("SELECT role, password FROM t")).endsWith("FROM t");
  }

  @Test
  void theValueOfASettingIsNotShownThoughItIsNoConstant() {
    for (String start :
        List.of(
            "SET a.key =",
            "set local a.key to",
            "set a.key",
            "SET search_path TO",
            "alter role r set a.b.c =",
            "alter system set a.\"key\" =",
            "update t set a = b; set session a.key =",
            "create function f() returns int set a.key =")) {
      for (String value : List.of("secret", "\"se;cret\"", "a, secret", "a-secret-1", "'secret'")) {
        assertThat(Redaction.of(start + " " + value + "; table t"))
            .isEqualTo(start + " ?; table t");
      }
    }
    for (String plain :
        List.of("update t set a = b", "set role r", "alter table t alter a set default f(b)")) {
      assertThat(Redaction.of(plain)).isEqualTo(plain);
    }
  }
}
