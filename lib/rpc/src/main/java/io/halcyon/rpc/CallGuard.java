package io.halcyon.rpc;

/// Ends a served call, or one operation of a stream, with an internal error and one log entry if
/// code that runs on its behalf throws.
///
/// {@link RpcServer} runs every handler under its call's guard. Code that hands work to another
/// thread, a timer or a callback passes the guard on, with {@link #bind} or {@link #startThread}.
/// The guard is not part of gRPC's context, which would pass on the call's cancellation too.
///
/// Thread-safe.
public interface CallGuard {
  /// Logs a bug and ends the call, unless it has ended.
  void onBug(Throwable bug);

  /// Returns the guard that this thread runs under; outside of any call, one that only logs.
  static CallGuard current() {
    return CurrentGuard.get();
  }

  /// Runs a task under this guard. Never throws what the task throws.
  default void run(Runnable task) {
    CallGuard outer = CurrentGuard.swap(this);
    try {
      task.run();
    } catch (RuntimeException | Error bug) {
      onBug(bug);
    } finally {
      CurrentGuard.set(outer);
    }
  }

  /// Returns a task that runs under this guard on any thread.
  default Runnable bind(Runnable task) {
    return () -> run(task);
  }

  /// Runs a task on a new virtual thread, under the current guard.
  static void startThread(String name, Runnable task) {
    Threads.start(name, current().bind(task));
  }
}
