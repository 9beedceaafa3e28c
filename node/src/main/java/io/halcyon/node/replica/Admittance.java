package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.wire.PairReader;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The checks that a single write must pass before it is evaluated, in plain mode or by the
/// participant: deadline, lease (C4), ownership (R1) and the age of its request id. Immutable.
final class Admittance {
  private final Replica replica;
  private final Serving serving;
  private final Duration retryWindow;

  Admittance(Replica replica, Serving serving, Duration retryWindow) {
    this.replica = replica;
    this.serving = serving;
    this.retryWindow = retryWindow;
  }

  /// Returns why a queued write must not be evaluated in `term`, or null.
  @Nullable Failure refusal(PendingWrite write, long term) {
    if (write.expired(serving.nowNanos())) {
      return new Failure.DeadlineExceeded("the write waited past its deadline in the queue");
    }
    if (write.command() instanceof Command.Drop drop
        && drop.readUntil() > 0
        && drop.readUntil() >= replica.store().gcHorizon()) {
      return new Failure.OutOfRange("what is to be removed may still be read");
    }
    return write.allowedIn(term) ? null : replica.notLeader();
  }

  /// Returns why this replica must not serve a command, or null.
  ///
  /// @param forgottenBeforeMillis see {@link
  ///   io.halcyon.raftstorage.engine.ShardStore#forgottenBeforeMillis}
  @Nullable Failure denial(Command command, long forgottenBeforeMillis) {
    if (command instanceof Command.Records records) {
      return replica.tenancy().refusal(records);
    }
    if (!command.serves()) {
      return null;
    }
    Failure unleased = unleased();
    if (unleased != null) {
      return unleased;
    }
    for (byte[] key : command.keys()) {
      Failure refused = replica.ownership().check(key);
      if (refused != null) {
        return refused;
      }
    }
    if (command instanceof Command.Load load && !load.visible()) {
      Failure refused = denial(load.pairs());
      if (refused != null) {
        return refused;
      }
    }
    return tooOldOrNew(command.id(), forgottenBeforeMillis);
  }

  private @Nullable Failure denial(byte[] pairs) {
    Ownership ownership = replica.ownership();
    PairReader reader = new PairReader(pairs);
    Failure refused = null;
    while (refused == null && reader.next()) {
      refused = ownership.check(pairs, reader.keyOffset(), reader.keyLength());
    }
    return refused;
  }

  @Nullable Failure unleased() {
    if (serving.lease().valid() || replica.isSystem()) {
      return null;
    }
    return replica.leader() == null ? replica.notLeader() : serving.lease().refusal();
  }

  private @Nullable Failure tooOldOrNew(RequestId id, long forgottenBeforeMillis) {
    long now = serving.clock().physical().millis();
    long oldest = Math.max(now - retryWindow.toMillis(), forgottenBeforeMillis);
    if (id.createdMillis() < oldest) {
      return tooOld();
    }
    if (id.createdMillis() > now + retryWindow.toMillis()
        && id.createdMillis() > serving.clock().physical().wallMillis() + retryWindow.toMillis()) {
      // Its outcome would be retained until that future date.
      return new Failure.Invalid(
          "the request id is dated further ahead than the retry window of "
              + retryWindow
              + "; check the client's clock");
    }
    return null;
  }

  Failure tooOld() {
    return new Failure.RetryWindowPassed(
        "the request id is older than the retry window of "
            + retryWindow
            + " or than an erasure; read the keys to see whether it took effect, and check the client's clock");
  }
}
