package io.halcyon.core.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EventuallyTest {
  private final AtomicInteger polls = new AtomicInteger();

  @Test
  void pollingStopsWhenTheConditionHolds() {
    Eventually.holds("three polls", () -> polls.incrementAndGet() >= 3);

    assertThat(polls).hasValue(3);
  }

  @Test
  void pollingStopsAtTheExpectedValue() {
    Eventually.isEqualTo("the count", polls::incrementAndGet, 3);

    assertThat(polls).hasValue(3);
  }

  @Test
  void theFirstAcceptedValueIsReturned() {
    int accepted = Eventually.matches("three polls", polls::incrementAndGet, count -> count >= 3);

    assertThat(accepted).isEqualTo(3);
  }

  @Test
  void aTimeoutShowsTheLastValue() {
    Duration timeout = Duration.ofMillis(10);

    assertThatThrownBy(
            () -> Eventually.matches("zero", timeout, polls::incrementAndGet, n -> n == 0))
        .isInstanceOf(AssertionError.class)
        .hasMessage("timed out after PT0.01S waiting for zero; last value: " + polls);
  }

  @Test
  void anExceptionOfTheConditionIsRethrown() {
    IOException failure = new IOException();
    Eventually.Condition<IOException> failing =
        () -> {
          polls.incrementAndGet();
          throw failure;
        };

    assertThatThrownBy(() -> Eventually.holds("a file", failing)).isSameAs(failure);
    assertThat(polls).hasValue(1);
  }

  @Test
  void anInterruptEndsTheWaitAndStaysSet() {
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> Eventually.holds("a leader", () -> false))
          .hasMessage("interrupted while waiting for a leader");
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }
}
