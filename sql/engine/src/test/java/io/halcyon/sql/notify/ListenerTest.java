package io.halcyon.sql.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.notify.Listener.CommittedBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ListenerTest {
  private static final Duration NO_TIME = Duration.ZERO;

  private final AtomicInteger arrivals = new AtomicInteger();
  private final Listener listener =
      new Listener(DatabaseDescriptor.FIRST_ID, 2_000, arrivals::incrementAndGet);

  private static CommittedBatch told(long timestamp, String channel, String... payloads) {
    return new CommittedBatch(
        timestamp,
        List.of(payloads).stream()
            .map(p -> new Notification(DatabaseDescriptor.FIRST_ID, 1, channel, p))
            .toList());
  }

  private List<String> rest() {
    List<String> payloads = new ArrayList<>();
    for (Notification next = listener.next(); next != null; next = listener.next()) {
      payloads.add(next.payload());
    }
    return payloads;
  }

  @Test
  void theTimestampOfTheCommitDividesWhatIsHeardFromWhatIsNot() {
    listener.expect(List.of("a"));
    listener.deliver(
        List.of(told(5, "a", "before"), told(7, "a", "own"), told(8, "a", "behind")), 8);
    listener.begin(List.of("a"), 7);
    listener.deliver(List.of(told(6, "a", "late, but before"), told(9, "a", "last")), 9);
    assertThat(rest()).containsExactly("own", "behind", "last");
  }

  @Test
  void whatNobodyListensToWakesNobody() {
    listener.begin(List.of("a"), 1);
    listener.deliver(List.of(told(2, "b", "x")), 2);
    assertThat(arrivals).hasValue(0);
    listener.deliver(List.of(told(3, "a", "x", "y")), 3);
    assertThat(arrivals).hasValue(1);
    listener.stop(List.of("a"));
    assertThat(rest()).isEmpty();
    assertThat(listener.usage()).isZero();
  }

  @Test
  void whoLetsTooMuchWaitIsToldSoAndKeepsNothing() {
    listener.begin(List.of("a"), 1);
    listener.deliver(List.of(told(2, "a", "x".repeat(900))), 2);
    assertThat(listener.usage()).isBetween(0.9, 1.0);
    listener.deliver(List.of(told(3, "a", "y")), 3);
    assertThat(listener.usage()).isZero();
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(listener::next)
          .isInstanceOfSatisfying(
              SqlError.class,
              e -> assertThat(e.sqlState()).isEqualTo(SqlState.CONFIGURATION_LIMIT_EXCEEDED));
      listener.deliver(List.of(told(4, "a", "z")), 4);
    }
  }

  @Test
  void whatASessionNotifiesItselfIsWaitedFor() {
    listener.begin(List.of("a"), 1);
    listener.expectOwn(5);
    listener.deliver(List.of(told(5, "a", "own")), 5);
    listener.awaitOwn(Duration.ofDays(1));
    assertThat(rest()).containsExactly("own");
    listener.expectOwn(6);
    listener.awaitOwn(NO_TIME);
    assertThat(rest()).isEmpty();
    listener.expectOwn(7);
    listener.fail(new SqlError(SqlState.ADMIN_SHUTDOWN, "lost"));
    listener.awaitOwn(Duration.ofDays(1));
    assertThatThrownBy(listener::next).hasMessage("lost");
  }

  @Test
  void unlistenKeepsTheNotificationsBeforeIt() {
    listener.begin(List.of("a", "b"), 1);
    listener.deliver(List.of(told(2, "a", "before"), told(3, "a", "after")), 3);
    listener.stopAfter(List.of("a"), 2, NO_TIME);
    listener.stop(List.of("b"));
    listener.deliver(List.of(told(4, "a", "later")), 4);
    assertThat(rest()).containsExactly("before");
  }

  @Test
  void unlistenFailsTheListenerIfEarlierNotificationsDoNotArrive() {
    listener.begin(List.of("a"), 1);
    listener.stopAfter(List.of("a"), 2, NO_TIME);
    assertThatThrownBy(listener::next).hasMessageContaining("may have been lost");
  }
}
