package io.halcyon.router.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AuditTrailTest {
  private static final Actor ANN = actor("ann", "10.0.0.1");
  private static final AuditEvent GRANT = AuditEvent.of(AuditClass.ROLE, "GRANT", "public.pay");
  private final SqlError wrong = new SqlError("28P01", "password authentication failed");

  private final FakeClock clock = new FakeClock();
  private final Output output = new Output();
  private final Logger logger = new LoggerContext().getLogger(AuditTrail.LOGGER);
  private AuditTrail trail = start(Duration.ofMinutes(2));

  private static final class Output extends UnsynchronizedAppenderBase<ILoggingEvent> {
    final Queue<Map<String, String>> lines = new ConcurrentLinkedQueue<>();
    volatile boolean full;
    volatile CompletableFuture<Boolean> open = CompletableFuture.completedFuture(true);

    @Override
    protected void append(ILoggingEvent event) {
      var _ = open.join();
      if (full) {
        AuditDelivery.failed(new IOException("No space left on device"));
        return;
      }
      Map<String, String> line = new HashMap<>(Map.of("message", event.getMessage()));
      event.getKeyValuePairs().forEach(pair -> line.put(pair.key, String.valueOf(pair.value)));
      lines.add(line);
    }
  }

  private static Actor actor(String user, String from) {
    return new Actor(user, user.equals("ann"), from, Protocol.POSTGRES, "7", "shop");
  }

  private AuditTrail start(Duration timeout) {
    output.start();
    logger.addAppender(output);
    return new AuditTrail(logger, 0xab, clock, timeout);
  }

  @AfterEach
  void close() {
    trail.close();
  }

  private List<Map<String, String>> lines(String message) {
    return output.lines.stream().filter(line -> message.equals(line.get("message"))).toList();
  }

  private List<Long> numbers() {
    return output.lines.stream().map(line -> Long.valueOf(line.get("seq"))).toList();
  }

  private void repair() {
    output.full = false;
    output.open.complete(true);
    Eventually.holds("the log works", () -> !trail.isFailing());
  }

  private void assertRefused(Runnable action) {
    assertThatThrownBy(action::run)
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("58030"));
  }

  @Test
  void anAttemptIsWrittenWhenItReturnsAndHasOneOutcome() {
    AuditAttempt attempt = trail.attempt(ANN, GRANT.as("owner").with("change", "SELECT to bob"));

    assertThat(lines("attempt").getFirst())
        .containsAllEntriesOf(
            Map.of(
                "user", "ann",
                "role", "owner",
                "authenticated", "true",
                "from", "10.0.0.1",
                "protocol", "postgres",
                "session", "7",
                "database", "shop",
                "did", "GRANT",
                "object", "public.pay",
                "change", "SELECT to bob"));

    attempt.end(AuditOutcome.ofSqlState("42P01"));
    attempt.end(AuditOutcome.SUCCEEDED);
    trail.close();
    assertThat(lines("outcome")).hasSize(1);
    assertThat(lines("outcome").getFirst())
        .containsEntry("id", lines("attempt").getFirst().get("id"))
        .containsEntry("outcome", "failed")
        .containsEntry("sqlstate", "42P01");
  }

  @Test
  void manySessionsLeaveConsecutiveNumbersInOrder() {
    try (var sessions = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 500; i++) {
        sessions.execute(() -> trail.attempt(ANN, GRANT).end(AuditOutcome.SUCCEEDED));
      }
    }
    trail.close();

    assertThat(numbers()).isEqualTo(LongStream.rangeClosed(1, 1_001).boxed().toList());
    assertThat(lines("audit stopped").getFirst()).containsEntry("seq", "1001");
  }

  @Test
  void aFullDiskRefusesActionsButAdmitsAnAdministratorAndLosesNothing() {
    AuditAttempt earlier = trail.attempt(ANN, GRANT);
    output.full = true;

    assertRefused(() -> trail.attempt(ANN, GRANT));
    assertRefused(() -> trail.record(ANN, GRANT));
    assertRefused(() -> trail.login(ANN, LoginMethod.PASSWORD, false));
    trail.login(actor("halcyon", "10.0.0.2"), LoginMethod.CERTIFICATE, true);
    earlier.end(AuditOutcome.SUCCEEDED);
    assertThat(trail.isFailing()).isTrue();
    assertThat(trail.refusedActions()).isEqualTo(3);

    clock.advance(Duration.ofMinutes(5));
    repair();
    trail.attempt(ANN, GRANT).end(AuditOutcome.SUCCEEDED);
    trail.close();

    assertThat(numbers()).isEqualTo(LongStream.rangeClosed(1, 10).boxed().toList());
    assertThat(lines("outcome"))
        .extracting(line -> line.get("outcome"))
        .containsExactly("failed", "succeeded", "succeeded");
    assertThat(lines("login").getFirst())
        .containsEntry("user", "halcyon")
        .containsEntry("occurred", "2023-11-14T22:13:20Z");
    assertThat(trail.lost()).isZero();
  }

  @Test
  void blockedOutputRefusesAnActionWhoseLateRecordSaysSo() {
    trail.close();
    trail = start(Duration.ofMillis(50));
    output.open = new CompletableFuture<>();

    assertRefused(() -> trail.attempt(ANN, GRANT));
    assertThat(trail.isFailing()).isTrue();
    trail.login(ANN, LoginMethod.PASSWORD, true);

    repair();
    Eventually.holds("the login", () -> lines("login").size() == 1);
    assertThat(lines("outcome").getFirst())
        .containsEntry("id", lines("attempt").getFirst().get("id"))
        .containsEntry("sqlstate", "58030");
  }

  @Test
  void whatDoesNotFitInTheQueueLeavesAGapAndACount() {
    output.full = true;
    assertRefused(() -> trail.attempt(ANN, GRANT));
    for (int i = 0; i < 10_000; i++) {
      trail.login(ANN, LoginMethod.PASSWORD, true);
    }
    long lost = trail.lost();
    assertThat(lost).isBetween(1L, 9_000L);

    repair();
    Eventually.holds("the report", () -> !lines("records lost").isEmpty());
    assertThat(lines("records lost").getFirst()).containsEntry("count", Long.toString(lost));
    assertThat(lines("login")).hasSize((int) (10_000 - lost));
    assertThat(numbers().getLast() - numbers().size()).isEqualTo(lost);
  }

  @Test
  void aLoggerThatIsSwitchedOffRefusesNothingAndCountsItsLosses() {
    logger.setLevel(Level.OFF);
    trail.record(ANN, GRANT);

    assertThat(trail.lost()).isOne();
    assertThat(trail.written()).isZero();
  }

  @Test
  void aFloodOfRefusedLoginsIsCountedAndHidesNoOtherAddress() {
    for (int i = 0; i < 20_000; i++) {
      trail.loginRefused(actor("guess" + i, "10.0.0.9"), LoginMethod.PASSWORD, wrong);
    }
    trail.loginRefused(actor("bob", "10.0.0.2"), LoginMethod.PASSWORD, wrong);
    trail.writeCounts();
    trail.loginRefused(actor("later", "10.0.0.9"), LoginMethod.PASSWORD, wrong);
    trail.close();

    List<Map<String, String>> refused = lines("login refused");
    assertThat(refused).hasSize(RefusalCounts.RECORDS_PER_SOURCE_MAX + RefusalCounts.KINDS_MAX + 3);
    assertThat(total(refused)).isEqualTo(20_002);
    assertThat(refused)
        .filteredOn(line -> line.containsKey("why"))
        .extracting(line -> line.get("user"))
        .contains("bob", "later");
  }

  @Test
  void aFloodFromManyAddressesIsBoundedToo() {
    for (int i = 0; i < 20_000; i++) {
      trail.loginRefused(actor("bob", "address " + i), LoginMethod.PASSWORD, wrong);
    }
    trail.close();

    assertThat(lines("login refused"))
        .hasSize(RefusalCounts.RECORDS_MAX + 2 * RefusalCounts.KINDS_MAX + 1);
    assertThat(total(lines("login refused"))).isEqualTo(20_000);
  }

  private static long total(List<Map<String, String>> lines) {
    return lines.stream().mapToLong(line -> Long.parseLong(line.getOrDefault("count", "1"))).sum();
  }

  @Test
  void aRefusedLoginDoesNotQuoteASetting() {
    trail.loginRefused(ANN, LoginMethod.PASSWORD, new SqlError("22023", "invalid value: hunter2"));
    trail.close();

    assertThat(lines("login refused").toString()).contains("22023").doesNotContain("hunter2");
  }

  @Test
  void paddingHidesNothingAndNoLineIsLong() {
    String change = "x" + "😀".repeat(2_000) + " salaries";
    trail.record(actor("u".repeat(9_000), ""), GRANT.with("change", change));
    trail.record(ANN, GRANT.with("huge", "y".repeat(100_000)));

    assertThat(
            lines("statement").getFirst().get("change")
                + lines("continued").stream()
                    .filter(line -> "change".equals(line.get("field")))
                    .map(line -> line.get("text"))
                    .collect(Collectors.joining()))
        .isEqualTo(change);
    assertThat(lines("continued").getLast()).containsEntry("omitted", "36000");
    assertThat(output.lines.stream().flatMap(line -> line.values().stream()))
        .allMatch(value -> value.length() <= AuditRecord.VALUE_CHARS_MAX)
        .allMatch(value -> value.codePoints().noneMatch(c -> c >= 0xD800 && c <= 0xDFFF));
  }

  @Test
  void aDetailCannotReplaceAField() {
    assertThatThrownBy(() -> GRANT.with("user", "root")).hasMessageContaining("user");
    assertThatThrownBy(() -> GRANT.with("a=b", "c")).hasMessageContaining("a=b");
  }
}
