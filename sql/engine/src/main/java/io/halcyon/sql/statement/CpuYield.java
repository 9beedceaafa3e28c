package io.halcyon.sql.statement;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The points at which a long statement lets other sessions use the CPU
/// (docs/internals/fair-queuing.md). They do nothing on a thread that serves no session.
public final class CpuYield {
  /// A yield point reads the clock, and some functions check for cancellation at every row.
  private static final int CHECKS_PER_POINT = 64;

  private static final int BATCH_ROWS_MIN = 64;

  private static final ThreadLocal<@Nullable Scheduler> OF_THREAD =
      StackDepth.sessionLocal(new ThreadLocal<>());

  private CpuYield() {}

  /// Decides when one session may compute. Called on its thread.
  public interface Scheduler {
    /// May block until the session's turn, or until it is cancelled.
    void onYieldPoint();

    void onWait();

    void onStatementEnd();

    void onSessionEnd();
  }

  /// Sets the scheduler of the calling thread's session; null when the session ends.
  public static void use(@Nullable Scheduler scheduler) {
    Scheduler previous = OF_THREAD.get();
    if (previous != null) {
      previous.onSessionEnd();
    }
    OF_THREAD.set(scheduler);
  }

  /// Called before an operator works on a batch. The caller must hold no mutex.
  public static void beforeBatch(int rows) {
    if (rows >= BATCH_ROWS_MIN) {
      yieldPoint();
    }
  }

  /// Returns a check for cancellation that is also a yield point now and then.
  public static BooleanSupplier yielding(BooleanSupplier cancelled) {
    return new BooleanSupplier() {
      private int checks;

      @Override
      public boolean getAsBoolean() {
        if (++checks % CHECKS_PER_POINT == 0 && !cancelled.getAsBoolean()) {
          yieldPoint();
        }
        return cancelled.getAsBoolean();
      }
    };
  }

  private static void yieldPoint() {
    Scheduler scheduler = OF_THREAD.get();
    if (scheduler != null) {
      scheduler.onYieldPoint();
    }
  }

  /// Called before the thread waits for a shard, a lock, its client or the time.
  public static void beforeWait() {
    Scheduler scheduler = OF_THREAD.get();
    if (scheduler != null) {
      scheduler.onWait();
    }
  }

  /// Called when a statement has ended, or its portal is suspended.
  public static void afterStatement() {
    Scheduler scheduler = OF_THREAD.get();
    if (scheduler != null) {
      scheduler.onStatementEnd();
    }
  }
}
