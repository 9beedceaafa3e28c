package io.halcyon.node.cluster;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.Epoch;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.proto.v1.RingRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/// Converts rings to and from their stored record.
public final class RingCodec {
  private RingCodec() {}

  /// @throws IllegalArgumentException if the record is not a valid ring
  public static Ring parse(RingRecord record) {
    long[] tokens = new long[record.getTokensCount()];
    int[] shards = new int[record.getShardsCount()];
    Arrays.setAll(tokens, record::getTokens);
    Arrays.setAll(shards, record::getShards);
    return Ring.of(new Epoch(record.getEpoch()), tokens, shards);
  }

  public static RingRecord toRecord(Ring ring) {
    RingRecord.Builder record = RingRecord.newBuilder().setEpoch(ring.epoch().value());
    for (int i = 0; i < ring.size(); i++) {
      record.addTokens(ring.token(i)).addShards(ring.shard(i).value());
    }
    return record.build();
  }

  /// Returns a ring in which the given shards keep their vnodes, and each run of other shards'
  /// vnodes is merged into its first. Its size does not depend on the number of shards.
  public static RingRecord ownedPart(RingRecord ring, Set<Integer> shards) {
    RingRecord.Builder part = ring.toBuilder().clearTokens().clearShards();
    for (int i = 0; i < ring.getTokensCount(); i++) {
      if (i == 0 || shards.contains(ring.getShards(i)) || shards.contains(ring.getShards(i - 1))) {
        part.addTokens(ring.getTokens(i)).addShards(ring.getShards(i));
      }
    }
    return part.build();
  }

  /// Returns the token set of a request, from the first and last token of each range.
  ///
  /// @throws HalcyonException if the ranges are malformed
  public static TokenSet tokens(List<Long> firsts, List<Long> lasts) {
    try {
      return TokenSet.of(
          firsts.stream().mapToLong(Long::longValue).toArray(),
          lasts.stream().mapToLong(Long::longValue).toArray());
    } catch (IllegalArgumentException e) {
      throw new HalcyonException(new Failure.Invalid("malformed tokens: " + e.getMessage()));
    }
  }
}
