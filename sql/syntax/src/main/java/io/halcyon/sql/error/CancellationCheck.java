package io.halcyon.sql.error;

import java.util.function.Supplier;

/// Lets a cancel or a timeout end a function in the middle of a call. A loop that can take more
/// than linear time in the size of its arguments reports its steps, and every so many steps the
/// statement's check runs. Owned by one thread.
public final class CancellationCheck {
  private static final ScopedValue<CancellationCheck> CURRENT = ScopedValue.newInstance();

  /// A step is about the comparison of two characters.
  private static final long STEPS_UNCHECKED = 1 << 16;

  private final Runnable check;
  private long steps;

  private CancellationCheck(Runnable check) {
    this.check = check;
  }

  /// Runs calls of functions.
  ///
  /// @param check throws if the statement is cancelled
  public static <R> R during(Runnable check, Supplier<R> calls) {
    return ScopedValue.where(CURRENT, new CancellationCheck(check)).call(calls::get);
  }

  /// Returns the check of the enclosing {@link #during}; outside of one, a check that never fails.
  public static Runnable current() {
    return CURRENT.isBound() ? CURRENT.get().check : () -> {};
  }

  /// Reports work. It does nothing outside of {@link #during}.
  ///
  /// @throws SqlError 57014 if the statement is cancelled
  public static void afterSteps(long count) {
    if (CURRENT.isBound()) {
      CURRENT.get().add(count);
    }
  }

  private void add(long count) {
    steps += count;
    if (steps >= STEPS_UNCHECKED) {
      steps = 0;
      check.run();
    }
  }
}
