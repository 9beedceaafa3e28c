package io.halcyon.router.transact;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.router.activity.LockWaitMeter;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.Phase;
import io.halcyon.router.activity.RunningStatement;
import io.halcyon.rpc.room.Share;
import io.halcyon.rpc.trace.CurrentSpan;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.sql.error.SqlError;
import io.halcyon.txn.coordinator.Answer;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A blocking client of a transaction's driver. It submits commands on the driver's strand, and
/// blocks the calling thread until the result arrives or the command is cancelled. Owned by that
/// thread; any thread may call {@link #cancel}.
final class Asker {
  private static final int DECISION_SECONDS = 5;

  private final TransactionDriver driver;
  private final Coordinator coordinator;
  private final Supplier<@Nullable Share> shares;
  private LongSupplier lockTimeoutMillis = () -> 0;
  private long toldTimeoutMillis;
  private volatile boolean cancelled;

  // The result future and the command in progress. Accessed only on the strand.
  private @Nullable CompletableFuture<Answer> waiter;
  private @Nullable Statement underWay;
  private int reminders;

  // The command to submit once an abandoned read has finished. Accessed only on the strand.
  private @Nullable Runnable next;

  /// @param shares supplies, on the owning thread, the memory reservation for the next rows read
  Asker(TransactionDriver driver, Supplier<@Nullable Share> shares) {
    this.shares = shares;
    this.driver = driver;
    this.coordinator = driver.coordinator();
  }

  /// Makes commands fail until {@link #resume}. A commit in progress fails only if it has to wait
  /// for a lock.
  void cancel() {
    cancelled = true;
    driver.strand().execute(this::stopWaiting);
  }

  /// A cancelled read is left to finish in the background, so that the transaction can continue
  /// from a savepoint.
  private void stopWaiting() {
    if (!cancelled || underWay == null || waiter == null) {
      return;
    }
    if (coordinator.committing()) {
      driver.desert(cancellation());
    } else if (phase(underWay) == Phase.READ
        && !(underWay instanceof Statement.Lock)
        && next == null) {
      waiter.completeExceptionally(new HalcyonException(cancellation()));
    } else {
      var _ = driver.end(rolledBack());
    }
  }

  void lockTimeout(LongSupplier millis) {
    lockTimeoutMillis = millis;
  }

  void resume() {
    cancelled = false;
  }

  void rollback() {
    runOnStrand(() -> driver.abandon(rolledBack()));
  }

  <T> T onStrand(Supplier<T> task) {
    return await(CompletableFuture.supplyAsync(task, driver.strand()::execute));
  }

  void runOnStrand(Runnable task) {
    await(CompletableFuture.runAsync(task, driver.strand()::execute));
  }

  static Failure cancellation() {
    return new Failure.Unavailable("the statement was cancelled");
  }

  static Failure rolledBack() {
    return new Failure.TxnEnded(Failure.EndCause.UNKNOWN, "the transaction is rolled back");
  }

  /// Buffers a write synchronously if possible. Otherwise returns false, and the caller must use
  /// [#ask].
  boolean tryBuffer(Statement.Put put) {
    return !cancelled && driver.strand().tryRun(() -> driver.tryBuffer(put));
  }

  Answer ask(Statement statement) {
    CompletableFuture<Answer> answered = new CompletableFuture<>();
    Share share = shares.get();
    if (statement instanceof Statement.Lock || statement instanceof Statement.Commit) {
      tellLockTimeout();
    }
    LockWaitMeter waits = new LockWaitMeter();
    TraceSpan span = CurrentSpan.get();
    driver
        .strand()
        .execute(() -> {
          driver.traceIn(span);
          say(statement, share, waits, answered);
        });
    return OpenSession.awaiting(
        () -> RunningStatement.during(phase(statement), waits, () -> await(answered)),
        () -> driver.strand().execute(this::reminded));
  }

  private void tellLockTimeout() {
    long millis = lockTimeoutMillis.getAsLong();
    if (millis != toldTimeoutMillis) {
      toldTimeoutMillis = millis;
      driver.strand().execute(() -> coordinator.lockTimeout(millis));
    }
  }

  /// Called once a second while a cancelled session is still waiting.
  private void reminded() {
    if (waiter == null || waiter.isDone() || reminders++ < patience()) {
      return;
    }
    if (!driver.end(cancellation())) {
      String why = "the statement was cancelled while its commit had no answer";
      waiter.completeExceptionally(new HalcyonException(new Failure.Ambiguous(why)));
    }
  }

  /// Returns how many seconds a cancelled command may still take. An unknown outcome is worse than
  /// a delay, so a commit gets enough time for a leader change.
  private int patience() {
    return coordinator.decisionOpen() ? DECISION_SECONDS : 1;
  }

  private static Phase phase(Statement statement) {
    return switch (statement) {
      case Statement.Get _, Statement.Scan _, Statement.Ranges _, Statement.Advance _ -> Phase.READ;
      case Statement.Lock _, Statement.Prefetch _ -> Phase.READ;
      case Statement.Commit _ -> Phase.WRITE;
      case Statement.Put _,
          Statement.Presume _,
          Statement.EndPrefetch _,
          Statement.Patch _,
          Statement.NewSnapshot _,
          Statement.SwapSnapshot _,
          Statement.Savepoint _,
          Statement.RollbackTo _,
          Statement.ReleaseSavepoint _,
          Statement.Restart _,
          Statement.Rollback _ ->
          Phase.ROUTER;
    };
  }

  private void say(
      Statement statement,
      @Nullable Share share,
      LockWaitMeter waits,
      CompletableFuture<Answer> answered) {
    Failure refused = cancelled ? cancellation() : driver.ended();
    if (refused != null) {
      answered.completeExceptionally(new HalcyonException(refused));
      return;
    }
    if (underWay != null) {
      next = () -> say(statement, share, waits, answered);
      return;
    }
    underWay = statement;
    waiter = answered;
    reminders = 0;
    if (share != null) {
      // Rows that a statement retains beyond its next read are charged to the statement's own
      // budget.
      share.reuse();
    }
    driver.readInto(share);
    driver.lockWaits().bookOn(waits);
    driver.say(
        statement,
        new TransactionDriver.Hearer() {
          @Override
          public void answered(Answer answer) {
            heard();
            answered.complete(answer);
          }

          @Override
          public void refused(Failure failure) {
            heard();
            answered.completeExceptionally(new HalcyonException(failure));
          }
        });
  }

  private void heard() {
    underWay = null;
    if (next != null) {
      driver.strand().execute(next);
      next = null;
    }
  }

  static <T> T await(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof HalcyonException failure) {
        throw failure;
      }
      if (e.getCause() instanceof SqlError error) {
        throw error;
      }
      throw new InvariantViolation("a statement broke: " + e.getCause());
    }
  }
}
