package io.halcyon.rpc;

/// Holds the {@link CallGuard} of each thread.
final class CurrentGuard {
  private static final CallGuard NONE = bug -> Bugs.report("a background task", bug);
  private static final ThreadLocal<CallGuard> GUARD = ThreadLocal.withInitial(() -> NONE);

  private CurrentGuard() {}

  static CallGuard get() {
    return GUARD.get();
  }

  static void set(CallGuard guard) {
    GUARD.set(guard);
  }

  /// Sets the guard, and returns the previous one.
  static CallGuard swap(CallGuard guard) {
    CallGuard outer = GUARD.get();
    GUARD.set(guard);
    return outer;
  }
}
