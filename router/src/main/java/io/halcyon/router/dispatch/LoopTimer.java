package io.halcyon.router.dispatch;

import io.halcyon.rpc.CallGuard;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs tasks on an event loop after a delay. A task runs under the caller's {@link CallGuard},
/// whereas an unread future would hide its exception.
public final class LoopTimer {
  private static final Logger log = LoggerFactory.getLogger(LoopTimer.class);

  private LoopTimer() {}

  /// Schedules a task.
  ///
  /// @return false if the loop has stopped: the task will not run
  public static boolean after(ScheduledExecutorService loop, long nanos, Runnable task) {
    try {
      Future<?> unused = loop.schedule(CallGuard.current().bind(task), nanos, TimeUnit.NANOSECONDS);
      return unused != null;
    } catch (RejectedExecutionException stopped) {
      log.atDebug().setCause(stopped).log("event loop has stopped");
      return false;
    }
  }
}
