package io.halcyon.node.rebalance;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.raftstorage.engine.move.TokenWriteTracker;
import io.halcyon.txn.movement.MoveSession;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/// The replica from which a token move copies, with the tracking of records that are written
/// meanwhile. It need not be the leader: any replica's data is complete once it has applied the
/// release of the tokens.
///
/// Thread-safe; calls block on the store.
final class TokenMoveSource {
  private static final int PAGE_BYTES = 512 << 10;
  private static final Duration RETRY_AFTER = Duration.ofMillis(5);

  private final MoveSession begun;
  private final Replica replica;
  private final ShardStore store;
  private final TokenWriteTracker tracker;
  private volatile boolean read = true;

  /// Keeps a reader of an ended session from consuming records that the next session needs.
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private MoveSession session;

  @GuardedBy("lock")
  private long slice;

  private TokenMoveSource(
      MoveSession session, Replica replica, ShardStore store, TokenWriteTracker tracker) {
    this.begun = session;
    this.session = session;
    this.replica = replica;
    this.store = store;
    this.tracker = tracker;
  }

  static TokenMoveSource begin(MoveSession session, Replica replica, TokenSet tokens) {
    requireCaughtUp(replica);
    ShardStore store = replica.store();
    return new TokenMoveSource(session, replica, store, store.moves().startTracking(tokens));
  }

  /// Rejects a lagging replica. The tokens are unavailable from their release until this replica
  /// has applied it.
  private static void requireCaughtUp(Replica replica) {
    if (replica.problem() != null || replica.isBehind()) {
      throw new HalcyonException(
          new Failure.Overloaded("the replica is far behind its leader", RETRY_AFTER));
    }
  }

  long move() {
    return begun.move();
  }

  /// Returns whether there has been a read since the last call.
  ///
  /// @param paused whether the move is paused, which counts as a read
  boolean checkAndResetUsed(boolean paused) {
    boolean needed = read || paused;
    read = paused;
    return needed;
  }

  void stopTracking() {
    store.moves().stopTracking(tracker);
  }

  /// Resumes in a later session, if tracking began in attempt `since` of the same move and has
  /// missed no write. Returns whether it resumed.
  boolean resume(MoveSession later, int since) {
    lock.lock();
    try {
      if (!begun.equals(new MoveSession(later.move(), since))
          || later.compareTo(session) <= 0
          || replica.store() != store
          || tracker.isIncomplete()) {
        return false;
      }
      read = true;
      session = later;
      tracker.requeueInFlight();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Returns a page of all records, or of those written since they were last read.
  ///
  /// @throws HalcyonException with `Overloaded` if the replica has not caught up, or with
  ///   `Unavailable` if the tracking is incomplete; the copy must then restart
  MoveTokensResponse read(MoveTokensRequest request, MoveSession requestSession) {
    read = true;
    lock.lock();
    try {
      if (!session.equals(requestSession) || replica.store() != store || tracker.isIncomplete()) {
        throw trackingLost();
      }
      if (request.getSlice() > slice || request.getSlice() == 0) {
        slice = request.getSlice();
        tracker.acknowledge();
      }
      return page(request);
    } finally {
      lock.unlock();
    }
  }

  private MoveTokensResponse page(MoveTokensRequest request) {
    if (replica.ownedEpoch() < request.getEpoch()) {
      throw new HalcyonException(
          new Failure.Overloaded("the replica has yet to give the tokens up", RETRY_AFTER));
    }
    if (request.getTouched() && request.getEpoch() == 0) {
      // The mover decides on the release from this response.
      requireCaughtUp(replica);
    }
    RecordPage page =
        request.getTouched()
            ? store.moves().records(tracker, PAGE_BYTES)
            : store.moves().copyPage(tracker, request.getCursor().toByteArray(), PAGE_BYTES);
    byte[] next = page.next();
    MoveTokensResponse.Builder response =
        MoveTokensResponse.newBuilder()
            .setTouched(tracker.size())
            .setHoldsBatches(!store.batches().isEmpty())
            .setMore(next != null)
            // Read after the page: each replica collects garbage on its own schedule, even after it
            // has released the tokens.
            .setHistoryFrom(store.gcHorizon())
            .setForgottenBeforeMillis(store.forgottenBeforeMillis());
    if (next != null) {
      response.setCursor(UnsafeByteOperations.unsafeWrap(next));
    }
    if (page.count() > 0) {
      response.setEffects(UnsafeByteOperations.unsafeWrap(page.effects()));
    }
    return response.build();
  }

  static HalcyonException trackingLost() {
    return new HalcyonException(
        new Failure.Unavailable("this node does not follow what is written to the tokens"));
  }
}
