package io.halcyon.simulation;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.replay.ReplayLog;
import io.halcyon.simulation.TxnProgram.Step;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Replays a serializable transaction after a conflict with the production {@link ReplayLog}, by
/// the rules of a SQL session.
///
/// It stands between the {@link TxnDriver} and the coordinator, and the driver never learns of a
/// replay. The history therefore has the results that the client saw first and the commit of the
/// last attempt.
final class TxnReplay {
  private static final int REPLAYS_MAX = 8;
  private static final long BYTES_MAX = 1 << 20;

  /// What the router does with a command's result.
  sealed interface Action {}

  /// The client gets the result.
  record Deliver(TxnResult result) implements Action {}

  /// The router issues another command without the client.
  record Issue(TxnCommand command, boolean inNewTransaction) implements Action {}

  /// The command whose result is awaited.
  private enum State {
    /// The client's own.
    RECORDING,
    /// The restart of a coordinator that keeps its locks.
    RESTARTING,
    /// The rollback before a new transaction.
    ROLLING_BACK,
    /// The lock of the keys that the client has written.
    LOCKING,
    /// A recorded one.
    REPLAYING
  }

  private final TxnSimulationContext context;
  private final TxnDriver driver;
  private final ReplayLog<TxnCommand> log = new ReplayLog<>(BYTES_MAX, new MemoryPool(BYTES_MAX));
  private ReplayLog.Replay<TxnCommand> pass = log.replay();
  private State state = State.RECORDING;
  private @Nullable TxnCommand unanswered;
  private boolean inFailingStatement;
  private int replays;

  TxnReplay(TxnSimulationContext context, TxnDriver driver) {
    this.context = context;
    this.driver = driver;
  }

  /// Returns a program that reads, scans or locks, and then writes or deletes, twice at most. Some
  /// first read in a statement that fails, whose error tells the client what it has read.
  static TxnProgram program(RequestId request, boolean lockModes, RandomGenerator random) {
    List<Step> steps = new ArrayList<>();
    if (random.nextInt(4) == 0) {
      steps.add(new Step.Say(new TxnCommand.Savepoint("s")));
      steps.add(TxnProgram.get(List.of(TxnProgram.any(random))));
      steps.add(new Step.Say(new TxnCommand.RollbackTo("s")));
    }
    for (int i = random.nextInt(1, 3); i > 0; i--) {
      Key read = TxnProgram.any(random);
      steps.add(
          switch (random.nextInt(lockModes ? 5 : 3)) {
            case 0, 1 -> TxnProgram.get(List.of(read));
            case 2 ->
                new Step.Say(
                    new TxnCommand.Scan(
                        TxnSimulationContext.ALL,
                        random.nextBoolean() ? 100 : 1,
                        random.nextBoolean()));
            default -> TxnProgram.lock(read, random);
          });
      Key written = TxnProgram.any(random);
      steps.add(
          random.nextBoolean()
              ? new Step.Write(written)
              : new Step.Say(new TxnCommand.Put(written, null)));
    }
    return new TxnProgram(
        request,
        TxnProgram.any(random),
        Isolation.SERIALIZABLE,
        steps,
        TxnProgram.OnConflict.REPLAY);
  }

  /// Called with each command of the client.
  void onCommand(TxnCommand command) {
    unanswered = command;
  }

  Action onResult(TxnResult result) {
    return switch (result) {
      case TxnResult.MustRestart _ -> onConflict();
      case TxnResult.Ambiguous _ when context.hasMutation(TxnMutation.AMBIGUOUS_COMMIT_REPLAYED) ->
          begin(true);
      case TxnResult.RolledBack _ when state == State.ROLLING_BACK -> begin(true);
      case TxnResult.Committed _ -> {
        if (replays > 0) {
          context.count(TxnCoveragePoint.REPLAY_COMMITTED);
        }
        yield new Deliver(result);
      }
      case TxnResult.Ambiguous _, TxnResult.RolledBack _, TxnResult.Failed _ -> new Deliver(result);
      case TxnResult.Rows _, TxnResult.Locked _, TxnResult.Done _, TxnResult.Refused _ ->
          onSuccess(result);
    };
  }

  private Action onSuccess(TxnResult result) {
    return switch (state) {
      case RECORDING -> {
        append(Objects.requireNonNull(unanswered), result);
        yield new Deliver(result);
      }
      case RESTARTING -> begin(false);
      case LOCKING -> new Issue(next(), false);
      case REPLAYING -> {
        if (pass.confirm(checksum(result))) {
          yield new Issue(next(), false);
        }
        context.count(TxnCoveragePoint.REPLAY_DIVERGED);
        yield fail();
      }
      case ROLLING_BACK -> throw new IllegalStateException("a rollback has returned " + result);
    };
  }

  private Action onConflict() {
    Coordinator coordinator = driver.coordinator();
    boolean reliesOnLocks = !driver.locks().isEmpty();
    if (replays == REPLAYS_MAX || (reliesOnLocks && coordinator.hasLostLocks())) {
      return fail();
    }
    if (driver.committing()) {
      // A failed commit may release locks. The client has finished the work that they protected.
      driver.locks().clear();
    }
    replays++;
    boolean keepsLocks = coordinator.isWriter() && !coordinator.hasLostLocks();
    state = keepsLocks ? State.RESTARTING : State.ROLLING_BACK;
    return new Issue(keepsLocks ? new TxnCommand.Restart(true) : new TxnCommand.Rollback(), false);
  }

  private Action fail() {
    state = State.RECORDING;
    return new Issue(new TxnCommand.Rollback(), false);
  }

  /// Begins a pass over the log. Repeated passes first lock the written keys.
  private Action begin(boolean inNewTransaction) {
    pass = log.replay();
    if (replays < 2) {
      return new Issue(next(), inNewTransaction);
    }
    state = State.LOCKING;
    List<Key> written = driver.touched().stream().sorted().toList();
    return new Issue(
        new TxnCommand.Lock(written, LockMode.EXCLUSIVE, WaitPolicy.WAIT), inNewTransaction);
  }

  /// Returns the next recorded command, and at the end the one that met the conflict.
  private TxnCommand next() {
    TxnCommand recorded = pass.pending();
    state = recorded == null ? State.RECORDING : State.REPLAYING;
    return recorded == null ? Objects.requireNonNull(unanswered) : recorded;
  }

  private void append(TxnCommand command, TxnResult result) {
    if (command instanceof TxnCommand.Savepoint || command instanceof TxnCommand.RollbackTo) {
      inFailingStatement = command instanceof TxnCommand.Savepoint;
    } else if (inFailingStatement
        && context.hasMutation(TxnMutation.FAILED_STATEMENT_NOT_REPLAYED)) {
      return;
    }
    long found =
        result instanceof TxnResult.Rows rows
            ? rows.rows().stream().filter(row -> row.version().exists()).count()
            : -1;
    if (found == 0 && context.hasMutation(TxnMutation.EMPTY_RESULT_NOT_RECORDED)) {
      return;
    }
    log.append(
        found > 0
                && command instanceof TxnCommand.Scan scan
                && context.hasMutation(TxnMutation.END_OF_SCAN_NOT_RECORDED)
            ? new TxnCommand.Scan(scan.span(), (int) found, scan.reverse())
            : command,
        checksum(result));
  }

  /// Covers what a client sees of a result, and so no timestamps.
  private long checksum(TxnResult result) {
    if (context.hasMutation(TxnMutation.REPLAY_NOT_COMPARED)) {
      return 0;
    }
    String text =
        switch (result) {
          case TxnResult.Rows rows -> TxnDriver.text(rows.rows());
          case TxnResult.Locked locked -> TxnDriver.text(locked.rows()) + locked.skipped();
          default -> result.getClass().getSimpleName();
        };
    CRC32C checksum = new CRC32C();
    checksum.update(text.getBytes(StandardCharsets.UTF_8));
    return checksum.getValue();
  }
}
