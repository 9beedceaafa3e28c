package io.halcyon.node.movement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.replica.Replica;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.raftstorage.engine.RecordPage;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.TouchedRecords;
import io.halcyon.txn.movement.Session;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/// The replica from which a token move copies, with the tracking of records that are written
/// meanwhile. It need not be the leader: any replica's data is complete once it has applied the
/// release of the tokens.
///
/// Thread-safe; calls block on the store.
final class Followed {
  private static final int PAGE_BYTES = 512 << 10;
  private static final Duration LOOK_AGAIN = Duration.ofMillis(5);

  private final Session begun;
  private final Replica replica;
  private final ShardStore store;
  private final TouchedRecords touched;
  private volatile boolean read = true;

  /// Keeps a reader of an ended session from consuming records that the next session needs.
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private Session session;

  @GuardedBy("lock")
  private long slice;

  private Followed(Session session, Replica replica, ShardStore store, TouchedRecords touched) {
    this.begun = session;
    this.session = session;
    this.replica = replica;
    this.store = store;
    this.touched = touched;
  }

  static Followed begin(Session session, Replica replica, TokenSet tokens) {
    requireKeepingUp(replica);
    ShardStore store = replica.store();
    return new Followed(session, replica, store, store.follow(tokens));
  }

  /// Rejects a lagging replica. The tokens are unavailable from their release until this replica
  /// has applied it.
  private static void requireKeepingUp(Replica replica) {
    if (replica.problem() != null || replica.behind()) {
      throw new HalcyonException(
          new Failure.Overloaded("the replica is far behind its leader", LOOK_AGAIN));
    }
  }

  long move() {
    return begun.move();
  }

  /// Returns whether there has been a read since the last call.
  ///
  /// @param waits whether the move is paused, which counts as a read
  boolean needed(boolean waits) {
    boolean needed = read || waits;
    read = waits;
    return needed;
  }

  void end() {
    store.unfollow(touched);
  }

  /// Resumes in a later session, if tracking began in attempt `since` of the same move and has
  /// missed no write. Returns whether it resumed.
  boolean resume(Session later, int since) {
    lock.lock();
    try {
      if (!begun.equals(new Session(later.move(), since))
          || later.compareTo(session) <= 0
          || replica.store() != store
          || touched.incomplete()) {
        return false;
      }
      read = true;
      session = later;
      touched.mayBeLost();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Returns a page of all records, or of those written since they were last read.
  ///
  /// @throws HalcyonException with `Overloaded` if the replica has not caught up, or with
  ///   `Unavailable` if the tracking is incomplete; the copy must then restart
  MoveTokensResponse read(MoveTokensRequest request, Session asked) {
    read = true;
    lock.lock();
    try {
      if (!session.equals(asked) || replica.store() != store || touched.incomplete()) {
        throw lost();
      }
      if (request.getSlice() > slice || request.getSlice() == 0) {
        slice = request.getSlice();
        touched.arrived();
      }
      return page(request);
    } finally {
      lock.unlock();
    }
  }

  private MoveTokensResponse page(MoveTokensRequest request) {
    if (replica.ownedEpoch() < request.getEpoch()) {
      throw new HalcyonException(
          new Failure.Overloaded("the replica has yet to give the tokens up", LOOK_AGAIN));
    }
    if (request.getTouched() && request.getEpoch() == 0) {
      // The mover decides on the release from this response.
      requireKeepingUp(replica);
    }
    RecordPage page =
        request.getTouched()
            ? store.records(touched, PAGE_BYTES)
            : store.walk(touched, request.getCursor().toByteArray(), PAGE_BYTES);
    byte[] next = page.next();
    MoveTokensResponse.Builder response =
        MoveTokensResponse.newBuilder()
            .setTouched(touched.size())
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

  static HalcyonException lost() {
    return new HalcyonException(
        new Failure.Unavailable("this node does not follow what is written to the tokens"));
  }
}
