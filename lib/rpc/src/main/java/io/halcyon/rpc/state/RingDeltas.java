package io.halcyon.rpc.state;

import io.halcyon.proto.internal.v1.RingDelta;
import io.halcyon.proto.v1.RingRecord;

/// Computes and applies the difference between the vnodes of two rings, by merging their sorted
/// tokens.
final class RingDeltas {
  private static final int REMOVED = 0;

  private RingDeltas() {}

  static RingDelta between(RingRecord base, RingRecord next) {
    if (base.getTokensList().equals(next.getTokensList())
        && base.getShardsList().equals(next.getShardsList())) {
      return RingDelta.getDefaultInstance();
    }
    RingDelta.Builder delta = RingDelta.newBuilder();
    long previous = 0;
    int i = 0;
    int j = 0;
    while (i < base.getTokensCount() || j < next.getTokensCount()) {
      int order = j == next.getTokensCount() ? -1 : compare(base, i, next.getTokens(j));
      if (order != 0 || base.getShards(i) != next.getShards(j)) {
        long token = order < 0 ? base.getTokens(i) : next.getTokens(j);
        delta.addTokenGaps(token - previous).addShards(order < 0 ? REMOVED : next.getShards(j));
        previous = token;
      }
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
    }
    return delta.build();
  }

  /// Returns the resulting vnodes, without an epoch.
  static RingRecord apply(RingRecord base, RingDelta delta) {
    if (delta.getTokenGapsCount() != delta.getShardsCount()) {
      throw new IllegalArgumentException("a ring delta needs one owner for each token");
    }
    if (delta.getShardsCount() == 0) {
      return base.toBuilder().clearEpoch().build();
    }
    RingRecord.Builder next = RingRecord.newBuilder();
    long token = 0;
    int i = 0;
    for (int j = 0; j < delta.getShardsCount(); j++) {
      token += delta.getTokenGaps(j);
      for (; compare(base, i, token) <= 0; i++) {
        if (base.getTokens(i) != token) {
          next.addTokens(base.getTokens(i)).addShards(base.getShards(i));
        }
      }
      if (delta.getShards(j) != REMOVED) {
        next.addTokens(token).addShards(delta.getShards(j));
      }
    }
    for (; i < base.getTokensCount(); i++) {
      next.addTokens(base.getTokens(i)).addShards(base.getShards(i));
    }
    return next.build();
  }

  /// The end of the ring sorts after every token.
  private static int compare(RingRecord ring, int entry, long token) {
    return entry == ring.getTokensCount() ? 1 : Long.compareUnsigned(ring.getTokens(entry), token);
  }
}
