package io.halcyon.txn.participant;

import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides whether the intents that one read encounters are visible at its timestamp, and collects
/// those whose transactions must be pushed first. Used by one thread.
final class IntentVisibility {
  /// Blocking intents beyond this size are reported when the read is retried.
  private static final long OBSTACLE_BYTES_MAX = 256 << 10;

  /// A transaction whose record is in this shard, and the keys on which the read encountered it.
  record Decided(TxnOutcome outcome, List<Key> keys) {}

  private final ShardState state;
  private final @Nullable TxnId own;
  private final long readAt;
  private final List<PushResult> known;
  private final Map<TxnId, @Nullable PushResult> pushResults = new HashMap<>();
  private final Map<TxnRef, Decided> decidedHere = new LinkedHashMap<>();
  private final List<Response.Obstacle> obstacles = new ArrayList<>();
  private long obstacleBytes;

  /// @param known earlier push results; the last result for a transaction counts
  IntentVisibility(ShardState state, @Nullable TxnId own, long readAt, List<PushResult> known) {
    this.state = state;
    this.own = own;
    this.readAt = readAt;
    this.known = known;
  }

  static PushResult pushResult(TxnId txn, TxnOutcome outcome) {
    return switch (outcome) {
      case TxnOutcome.Committed committed -> new PushResult.Committed(txn, committed.at());
      case TxnOutcome.Aborted _ -> new PushResult.Aborted(txn);
    };
  }

  /// Returns an intent's commit timestamp if it is visible to the read; 0 if it is invisible or
  /// blocks the read.
  long visibleAt(Intent intent) {
    TxnId txn = intent.txn().id();
    if (txn.equals(own) || intent.preparedAt() > readAt) {
      return 0;
    }
    if (!pushResults.containsKey(txn)) {
      pushResults.put(txn, lookUp(intent.txn()));
    }
    Decided decided = decidedHere.get(intent.txn());
    if (decided != null) {
      decided.keys().add(intent.key());
    }
    PushResult pushResult = pushResults.get(txn);
    if (pushResult == null && obstacleBytes <= OBSTACLE_BYTES_MAX) {
      obstacleBytes += IntentPage.bytesOfKeys(intent);
      obstacles.add(new Response.Obstacle(intent.txn(), intent.key()));
    }
    return pushResult instanceof PushResult.Committed(_, long at) && at <= readAt ? at : 0;
  }

  private @Nullable PushResult lookUp(TxnRef txn) {
    TxnOutcome local = state.record(txn);
    if (local != null) {
      decidedHere.put(txn, new Decided(local, new ArrayList<>()));
      return pushResult(txn.id(), local);
    }
    for (PushResult pushResult : known.reversed()) {
      if (pushResult.txn().equals(txn.id())) {
        return pushResult instanceof PushResult.Above above && above.pushedTo() < readAt
            ? null
            : pushResult;
      }
    }
    return null;
  }

  Map<TxnRef, Decided> decidedHere() {
    return decidedHere;
  }

  /// Returns null if no intent blocked the read.
  Response.@Nullable Blocked blocked() {
    return obstacles.isEmpty() ? null : new Response.Blocked(readAt, obstacles);
  }
}
