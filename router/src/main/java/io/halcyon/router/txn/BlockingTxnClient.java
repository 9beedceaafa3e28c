package io.halcyon.router.txn;

import io.halcyon.core.command.Command;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.router.activity.LockWaitMeter;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.Phase;
import io.halcyon.router.activity.RunningStatement;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.rpc.trace.CurrentSpan;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.CpuYield;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.coordinator.WriteAllowance;
import io.halcyon.txn.record.Span;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The blocking front end of a coordinator, for SQL and for the router's own key-value requests. It
/// submits commands on the driver's strand, blocks the calling thread until the result arrives or
/// the command is cancelled, and throws a `HalcyonException` for a result that the caller does not
/// expect. Owned by that thread; any thread may call {@link #cancel}.
public final class BlockingTxnClient {
  private static final int COMMIT_GRACE_SECONDS = 5;

  private final TransactionDriver driver;
  private final Coordinator coordinator;
  private final Supplier<@Nullable MessageReservation> reservations;
  private LongSupplier lockTimeoutMillis = () -> 0;
  private LongSupplier readCommand = () -> Command.LATEST;
  private long syncedTimeoutMillis;
  private long commands;
  // Whether the last command was a write.
  private boolean writing;
  private @Nullable WriteAllowance allowance;
  private volatile boolean cancelled;

  // The result future and the command in progress. Accessed only on the strand.
  private @Nullable CompletableFuture<TxnResult> pendingResult;
  private @Nullable TxnCommand inProgress;
  private int cancelTicks;

  // Whether the transaction had ended at the last result. Written on the strand, and published by
  // the result's future.
  private boolean endedAtResult;

  // The command to submit once an abandoned read has finished. Accessed only on the strand.
  private @Nullable Runnable deferredSubmit;

  /// @param reservations supplies, on the owning thread, the memory reservation for the next rows
  ///   read
  public BlockingTxnClient(
      TransactionDriver driver, Supplier<@Nullable MessageReservation> reservations) {
    this.reservations = reservations;
    this.driver = driver;
    this.coordinator = driver.coordinator();
  }

  /// Makes commands fail until {@link #resume}. A commit in progress fails only if it has to wait
  /// for a lock.
  public void cancel() {
    cancelled = true;
    driver.strand().execute(this::stopWaiting);
  }

  /// A cancelled read is left to finish in the background, so that the transaction can continue
  /// from a savepoint.
  private void stopWaiting() {
    if (!cancelled || inProgress == null || pendingResult == null) {
      return;
    }
    if (coordinator.committing()) {
      driver.detachCommit(TxnFailures.cancellation());
    } else if (phase(inProgress) == Phase.READ
        && !(inProgress instanceof TxnCommand.Lock)
        && deferredSubmit == null) {
      pendingResult.completeExceptionally(new HalcyonException(TxnFailures.cancellation()));
    } else if (!isUniquenessCheckWithoutWait(inProgress)) {
      var _ = driver.tryAbort(TxnFailures.rolledBack());
    }
  }

  /// Such a check gets the grace period to finish, so that a cancelled insert ends its transaction
  /// only if it waits for a lock.
  private boolean isUniquenessCheckWithoutWait(TxnCommand command) {
    return command instanceof TxnCommand.Lock lock
        && lock.purpose().inserts()
        && coordinator.waitsFor().isEmpty();
  }

  public void lockTimeout(LongSupplier millis) {
    lockTimeoutMillis = millis;
  }

  /// @param command called before each command; see {@link Coordinator#readAsOf}
  public void readAsOf(LongSupplier command) {
    readCommand = command;
  }

  public void resume() {
    cancelled = false;
  }

  public void rollback() {
    runOnStrand(() -> driver.abandon(TxnFailures.rolledBack()));
  }

  /// Runs a task that sees all earlier writes.
  public <T> T callOnStrand(Supplier<T> task) {
    return await(CompletableFuture.supplyAsync(task, this::afterQueuedWrites));
  }

  public void runOnStrand(Runnable task) {
    await(CompletableFuture.runAsync(task, this::afterQueuedWrites));
  }

  private void afterQueuedWrites(Runnable task) {
    driver
        .strand()
        .execute(() -> {
          driver.bufferQueued();
          task.run();
        });
  }

  /// Buffers a write. The first of a series is a command; the others reach the coordinator in
  /// batches.
  ///
  /// @throws HalcyonException if it does not succeed
  public void write(TxnCommand.Put put) {
    if (writing && !cancelled && isAllowed(put) && driver.tryQueue(put)) {
      commands++;
    } else {
      run(put);
      writing = true;
    }
  }

  private boolean isAllowed(TxnCommand.Put put) {
    if (allowance == null || !allowance.tryTake(put)) {
      allowance = callOnStrand(coordinator::writeAllowance);
      return allowance.tryTake(put);
    }
    return true;
  }

  /// Declares, for later commands, that all possible keys in a span have one of some tokens.
  public void colocated(Span span, long... tokens) {
    driver.strand().execute(() -> driver.colocated(span, tokens));
  }

  /// Runs a command that returns nothing.
  ///
  /// @throws HalcyonException if it does not succeed
  public void run(TxnCommand command) {
    var _ = expect(execute(command), TxnResult.Done.class);
  }

  /// Runs a command that returns rows.
  ///
  /// @throws HalcyonException if it does not succeed
  public TxnResult.Rows read(TxnCommand command) {
    return expect(execute(command), TxnResult.Rows.class);
  }

  /// Returns the result of the last command as the expected type.
  ///
  /// @throws HalcyonException if the command did not succeed
  public <R extends TxnResult> R expect(TxnResult result, Class<R> type) {
    if (type.isInstance(result)) {
      return type.cast(result);
    }
    throw new HalcyonException(failure(result));
  }

  /// Returns why the last command did not succeed.
  public Failure failure(TxnResult result) {
    return TxnFailures.of(result, endedAtResult);
  }

  /// Returns whether the last command was rejected as invalid, and the transaction can continue.
  public boolean isRejection(TxnResult result) {
    return result instanceof TxnResult.Failed failed
        && failed.reason() == TxnResult.Reason.INVALID
        && !endedAtResult;
  }

  /// Runs a command and returns any result of the coordinator, including an unsuccessful one.
  ///
  /// @throws HalcyonException if the command is cancelled or the transaction is aborted from
  ///   outside
  public TxnResult execute(TxnCommand command) {
    commands++;
    writing = false;
    allowance = null;
    CompletableFuture<TxnResult> future = new CompletableFuture<>();
    MessageReservation reservation = reservations.get();
    if (command instanceof TxnCommand.Lock || command instanceof TxnCommand.Commit) {
      syncLockTimeout();
    }
    LockWaitMeter waits = new LockWaitMeter();
    TraceSpan span = CurrentSpan.get();
    long asOf = readCommand.getAsLong();
    driver
        .strand()
        .execute(() -> {
          driver.requests().setParentSpan(span);
          submit(command, asOf, reservation, waits, future);
        });
    return OpenSession.awaitCancellable(
        () -> RunningStatement.during(phase(command), waits, () -> await(future)),
        () -> driver.strand().execute(this::onCancelTick));
  }

  /// Returns how many commands and writes were submitted.
  public long commands() {
    return commands;
  }

  private void syncLockTimeout() {
    long millis = lockTimeoutMillis.getAsLong();
    if (millis != syncedTimeoutMillis) {
      syncedTimeoutMillis = millis;
      driver.strand().execute(() -> coordinator.setLockTimeout(millis));
    }
  }

  /// Called once a second while a cancelled session is still waiting.
  private void onCancelTick() {
    if (pendingResult == null || pendingResult.isDone() || cancelTicks++ < cancelGraceSeconds()) {
      return;
    }
    if (!driver.tryAbort(TxnFailures.cancellation())) {
      String why = "the statement was cancelled while its commit had no answer";
      pendingResult.completeExceptionally(new HalcyonException(new Failure.Ambiguous(why)));
    }
  }

  /// Returns how many seconds a cancelled command may still take. An unknown outcome is worse than
  /// a delay, so a commit gets enough time for a leader change.
  private int cancelGraceSeconds() {
    return coordinator.mayStillCommit() ? COMMIT_GRACE_SECONDS : 1;
  }

  private static Phase phase(TxnCommand command) {
    return switch (command) {
      case TxnCommand.Get _, TxnCommand.Scan _, TxnCommand.Ranges _, TxnCommand.Advance _ ->
          Phase.READ;
      case TxnCommand.Lock _,
          TxnCommand.LockFirst _,
          TxnCommand.Prefetch _,
          TxnCommand.CheckReads _,
          TxnCommand.VerifyLocks _ ->
          Phase.READ;
      case TxnCommand.Commit _ -> Phase.WRITE;
      case TxnCommand.Put _,
          TxnCommand.AssumeAbsent _,
          TxnCommand.EndPrefetch _,
          TxnCommand.LockRemoved _,
          TxnCommand.Patch _,
          TxnCommand.NewSnapshot _,
          TxnCommand.SwapSnapshot _,
          TxnCommand.EndSnapshot _,
          TxnCommand.KeepAlive _,
          TxnCommand.Savepoint _,
          TxnCommand.RollbackTo _,
          TxnCommand.ReleaseSavepoint _,
          TxnCommand.Restart _,
          TxnCommand.Rollback _ ->
          Phase.ROUTER;
    };
  }

  private void submit(
      TxnCommand command,
      long asOf,
      @Nullable MessageReservation reservation,
      LockWaitMeter waits,
      CompletableFuture<TxnResult> future) {
    Failure refused = cancelled ? TxnFailures.cancellation() : driver.abortReason();
    if (refused != null) {
      future.completeExceptionally(new HalcyonException(refused));
      return;
    }
    if (inProgress != null) {
      deferredSubmit = () -> submit(command, asOf, reservation, waits, future);
      return;
    }
    inProgress = command;
    pendingResult = future;
    cancelTicks = 0;
    if (reservation != null) {
      // Rows that a statement retains beyond its next read are charged to the statement's own
      // budget.
      reservation.markUnused();
    }
    driver.requests().setReservation(reservation);
    driver.lockWaits().setMeter(waits);
    coordinator.readAsOf(asOf);
    driver.submit(
        command,
        new TransactionDriver.ResultCallback() {
          @Override
          public void onResult(TxnResult result) {
            onCommandFinished();
            endedAtResult = coordinator.hasEnded();
            future.complete(result);
          }

          @Override
          public void onAborted(Failure failure) {
            onCommandFinished();
            future.completeExceptionally(new HalcyonException(failure));
          }
        });
  }

  private void onCommandFinished() {
    inProgress = null;
    if (deferredSubmit != null) {
      driver.strand().execute(deferredSubmit);
      deferredSubmit = null;
    }
  }

  /// Blocks until the router has a ring.
  ///
  /// @throws HalcyonException on timeout
  public static void awaitRing(TxnShardClient shards) {
    CompletableFuture<Void> available = new CompletableFuture<>();
    shards.whenRingAvailable(
        () -> available.complete(null),
        failure -> available.completeExceptionally(new HalcyonException(failure)));
    await(available);
  }

  public static <T> T await(CompletableFuture<T> future) {
    if (!future.isDone()) {
      CpuYield.beforeWait();
    }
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
