package io.halcyon.client;

import static io.halcyon.client.HalcyonClientIT.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The requests that pooled SQL calls make, and their deadlines.
class SqlPoolIT {
  private final FakeSql router = new FakeSql();

  @RegisterExtension final Connected connected = new Connected(router);

  @Test
  void aResetCostsNoRequest() {
    SqlClient sql = connected.client().sql();
    sql.update("SET ROLE a");
    sql.transact(session -> session.update("SET ROLE b"));
    assertThatThrownBy(() -> sql.transact(session -> Integer.parseInt("x")))
        .isInstanceOf(NumberFormatException.class);
    sql.query("SELECT 1");
    assertThat(router.received)
        .containsExactly(
            "OPEN", "SET ROLE a", "BEGIN", "SET ROLE b", "COMMIT", "BEGIN", "ROLLBACK", "SELECT 1");
  }

  @Test
  void aRouterThatConfirmsNoResetIsToldToDiscardAll() {
    router.resets = false;
    SqlClient sql = connected.client().sql();
    sql.query("SELECT f()");
    sql.query("SELECT 1");
    assertThat(router.received).startsWith("OPEN", "SELECT f()", "DISCARD ALL", "SELECT 1");
  }

  @Test
  void aSessionWhoseResetFailedIsNotUsedAgain() {
    router.resets = false;
    router.failing = "DISCARD ALL";
    SqlClient sql = connected.client().sql();
    sql.query("SELECT f()");
    sql.query("SELECT 1");
    assertThat(router.received).startsWith("OPEN", "SELECT f()", "DISCARD ALL", "OPEN", "SELECT 1");
  }

  /// Returns SQL with a short timeout, whose session is already open.
  private SqlClient hasty() {
    connected.client().sql().query("SELECT 1");
    return connected.client().withTimeout(Duration.ofMillis(200)).sql();
  }

  @Test
  void aCanceledWriteIsAmbiguousOnlyIfPartOfItMayHaveCommitted() {
    SqlClient sql = hasty();
    assertThat(failureOf(() -> sql.update("UPDATE slow")))
        .isInstanceOf(Failure.DeadlineExceeded.class);
    assertThat(failureOf(() -> sql.update("BEGIN; UPDATE t; COMMIT; SELECT slow")))
        .isInstanceOf(Failure.Ambiguous.class);
    assertThat(failureOf(() -> sql.update("CALL slow()"))).isInstanceOf(Failure.Ambiguous.class);
    assertThat(router.received).containsOnlyOnce("OPEN").endsWith("CALL slow()", "CANCEL");
  }

  @Test
  void aWriteWhoseCancelIsNotAnsweredIsAmbiguousAndNotRepeated() {
    SqlClient sql = hasty();
    assertThat(failureOf(() -> sql.update("UPDATE silent"))).isInstanceOf(Failure.Ambiguous.class);
    assertThat(router.received).containsOnlyOnce("UPDATE silent");
  }

  @Test
  void theBuildersTimeoutAppliesToASessionOfOnesOwn() {
    try (HalcyonClient client =
            HalcyonClient.builder()
                .addresses(connected.router().address())
                .timeout(Duration.ofSeconds(2))
                .build();
        SqlSession session = client.sql().open()) {
      assertThat(failureOf(() -> session.execute("SELECT slow").toList()))
          .isInstanceOf(Failure.DeadlineExceeded.class);
      assertThat(session.query("SELECT 1")).isEmpty();
    }
  }
}
