package io.halcyon.node.replica.write;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.wire.PairReader;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The checks that a single write must pass before it is evaluated: deadline, lease (C4), ownership
/// (R1) and the age of its request id. Immutable.
public final class WritePreconditions {
  private final ReplicaRole role;
  private final ReplicaData data;
  private final HlcClock clock;
  private final RecordsCheck recordsCheck;
  private final Duration retryWindow;

  public WritePreconditions(
      ReplicaRole role,
      ReplicaData data,
      HlcClock clock,
      RecordsCheck recordsCheck,
      Duration retryWindow) {
    this.role = role;
    this.data = data;
    this.clock = clock;
    this.recordsCheck = recordsCheck;
    this.retryWindow = retryWindow;
  }

  /// Runs {@link #checkQueued} and then {@link #checkCommand}.
  public @Nullable Failure check(PendingWrite write, long term) {
    Failure refused = checkQueued(write, term);
    return refused == null
        ? checkCommand(write.command(), data.store().forgottenBeforeMillis())
        : refused;
  }

  /// Returns why a queued write must not be evaluated in `term`, or null.
  public @Nullable Failure checkQueued(PendingWrite write, long term) {
    if (write.isExpired(clock.physical().monotonicNanos())) {
      return new Failure.DeadlineExceeded("the write waited past its deadline in the queue");
    }
    if (write.command() instanceof Command.Drop drop
        && drop.readUntil() > 0
        && drop.readUntil() >= data.store().gcHorizon()) {
      return new Failure.OutOfRange("what is to be removed may still be read");
    }
    return write.isAllowedIn(term) ? null : role.notLeader();
  }

  /// Returns why this replica must not serve a command, or null. Counts its keys as load.
  ///
  /// @param forgottenBeforeMillis see {@link
  ///   io.halcyon.raftstorage.engine.ShardStore#forgottenBeforeMillis}
  private @Nullable Failure checkCommand(Command command, long forgottenBeforeMillis) {
    if (command instanceof Command.Records records) {
      return recordsCheck.check(records);
    }
    if (!command.isClientRequest()) {
      return null;
    }
    Failure unleased = role.checkLease();
    if (unleased != null) {
      return unleased;
    }
    for (byte[] key : command.keys()) {
      Failure refused = data.ownership().check(key);
      if (refused != null) {
        return refused;
      }
    }
    if (command instanceof Command.Load load && !load.visible()) {
      Failure refused = checkCommand(load.pairs());
      if (refused != null) {
        return refused;
      }
    }
    if (!(command instanceof Command.Load)) {
      data.load().recordWrites(command.keys(), Function.identity());
    }
    return checkRequestAge(command.id(), forgottenBeforeMillis);
  }

  private @Nullable Failure checkCommand(byte[] pairs) {
    Ownership ownership = data.ownership();
    PairReader reader = new PairReader(pairs);
    Failure refused = null;
    while (refused == null && reader.next()) {
      refused = ownership.check(pairs, reader.keyOffset(), reader.keyLength());
    }
    return refused;
  }

  private @Nullable Failure checkRequestAge(RequestId id, long forgottenBeforeMillis) {
    long now = clock.physical().millis();
    long oldest = Math.max(now - retryWindow.toMillis(), forgottenBeforeMillis);
    if (id.createdMillis() < oldest) {
      return retryWindowPassed();
    }
    if (id.createdMillis() > now + retryWindow.toMillis()
        && id.createdMillis() > clock.physical().wallMillis() + retryWindow.toMillis()) {
      // Its outcome would be retained until that future date.
      return new Failure.Invalid(
          "the request id is dated further ahead than the retry window of "
              + retryWindow
              + "; check the client's clock");
    }
    return null;
  }

  public Failure retryWindowPassed() {
    return new Failure.RetryWindowPassed(
        "the request id is older than the retry window of "
            + retryWindow
            + " or than an erasure; read the keys to see whether it took effect, and check the client's clock");
  }
}
