package io.halcyon.router.fake;

import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.rpc.FrameConnection;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Enforces an operation's deadline as a connection does.
public final class Deadlines {
  private Deadlines() {}

  /// Runs `expire` at the first deadline that the handler does not extend, unless it is answered.
  public static void enforce(
      ScheduledExecutorService loop,
      int millis,
      FrameConnection.ReplyHandler handler,
      BooleanSupplier answered,
      Runnable expire) {
    check(loop, TimeUnit.MILLISECONDS.toNanos(millis), handler, answered, expire);
  }

  private static void check(
      ScheduledExecutorService loop,
      long nanos,
      FrameConnection.ReplyHandler handler,
      BooleanSupplier answered,
      Runnable expire) {
    LoopTimer.after(
        loop,
        nanos,
        () -> {
          if (answered.getAsBoolean()) {
            return;
          }
          long extension = handler.onOverdue();
          if (extension > 0) {
            check(loop, extension, handler, answered, expire);
          } else {
            expire.run();
          }
        });
  }
}
