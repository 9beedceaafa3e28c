package io.halcyon.core.testing;

import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;

/// Polls, in real time, for what happens in the background.
///
/// An exception or a failed assertion in a poll ends the wait, and so does an interrupt. The pause
/// is a tenth of the time waited so far, from 2 to 100 ms, so a short wait ends promptly and a long
/// one is cheap. A state that lasts less than a pause can be missed.
public final class Eventually {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long MIN_PAUSE_NANOS = Duration.ofMillis(2).toNanos();
  private static final long MAX_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  private Eventually() {}

  /// A condition that may throw a checked exception.
  @FunctionalInterface
  public interface Condition<E extends Exception> {
    boolean holds() throws E;
  }

  /// Reads the current value, and may throw a checked exception.
  @FunctionalInterface
  public interface Probe<T, E extends Exception> {
    T get() throws E;
  }

  public static <E extends Exception> void holds(String what, Condition<E> condition) throws E {
    holds(what, TIMEOUT, condition);
  }

  public static <E extends Exception> void holds(
      String what, Duration timeout, Condition<E> condition) throws E {
    poll(timeout, condition::holds, Boolean::booleanValue, last -> what);
  }

  /// Returns the first value that is accepted. A failure shows the last value.
  public static <T, E extends Exception> T matches(
      String what, Probe<T, E> probe, Predicate<? super T> accepted) throws E {
    return matches(what, TIMEOUT, probe, accepted);
  }

  public static <T, E extends Exception> T matches(
      String what, Duration timeout, Probe<T, E> probe, Predicate<? super T> accepted) throws E {
    return poll(timeout, probe, accepted, last -> what + "; last value: " + last);
  }

  /// Waits for a value that equals the expected one. A failure shows both.
  public static <T, E extends Exception> void isEqualTo(String what, Probe<T, E> probe, T expected)
      throws E {
    matches(what + " to be " + expected, probe, expected::equals);
  }

  private static <T, E extends Exception> T poll(
      Duration timeout,
      Probe<T, E> probe,
      Predicate<? super T> accepted,
      Function<T, String> description)
      throws E {
    long start = SystemClock.INSTANCE.monotonicNanos();
    while (true) {
      T value = probe.get();
      if (accepted.test(value)) {
        return value;
      }
      long waited = SystemClock.INSTANCE.monotonicNanos() - start;
      if (waited >= timeout.toNanos()) {
        throw new AssertionError(
            "timed out after " + timeout + " waiting for " + description.apply(value));
      }
      LockSupport.parkNanos(Math.min(Math.max(waited / 10, MIN_PAUSE_NANOS), MAX_PAUSE_NANOS));
      if (Thread.currentThread().isInterrupted()) {
        throw new AssertionError("interrupted while waiting for " + description.apply(value));
      }
    }
  }
}
