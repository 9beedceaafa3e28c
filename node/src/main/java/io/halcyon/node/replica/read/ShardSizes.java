package io.halcyon.node.replica.read;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.node.replica.ownership.Purge;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.ShardSizeRequest;
import io.halcyon.proto.internal.v1.ShardSizesResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.DoubleAdder;

/// Estimates the size of the keys with some prefixes. The size is not as of any timestamp, and only
/// the leader serves it: a follower may have less data. Stateless; blocks.
final class ShardSizes {
  private static final int PREFIXES_MAX = 1_000;

  /// The most records in memtables that one request measures.
  private static final int RECORDS_MAX = 16_384;

  private static final int BLOCKS_MAX = 4_096;

  /// A prefix gets this many blocks besides its share, which rests on compressed sizes.
  private static final int BLOCKS_MIN = 4;

  /// @param owned the part of the keys that the shard owns
  /// @param bytes the size in files and memtables, including deleted keys
  private record Range(byte[] start, byte[] end, double owned, long bytes) {}

  private ShardSizes() {}

  static byte[] respond(ShardSizeRequest request, ReplicaRole role, ReplicaData data, Purge purge) {
    if (role.servingTerm() == 0) {
      throw new HalcyonException(role.notLeader());
    }
    List<Range> ranges = new ArrayList<>();
    double spreadOwned = purge.ownedFraction();
    for (ByteString prefix : request.getPrefixesList()) {
      byte[] start = prefix.toByteArray();
      byte[] end = StoredKey.prefixEnd(start);
      if (end == null || request.getPrefixesCount() > PREFIXES_MAX) {
        throw new HalcyonException(
            new Failure.Invalid(
                "a size is of at most " + PREFIXES_MAX + " prefixes of stored keys"));
      }
      int group = StoredKey.colocationGroup(start);
      double owned =
          group == ColocationGroups.NONE
              ? spreadOwned
              : (data.ownership().ownsColocationGroup(group) ? 1 : 0);
      int recordsMax = RECORDS_MAX / request.getPrefixesCount();
      long bytes = owned == 0 ? 0 : data.store().measurements().bytesOf(start, end, recordsMax);
      ranges.add(new Range(start, end, owned, bytes));
    }
    double total = ranges.stream().mapToDouble(range -> range.owned * range.bytes).sum();
    if (request.getSampleBlocks() == 0) {
      return CallResult.newBuilder().setShardSize(Math.round(total)).build().toByteArray();
    }
    long blocks = Math.min(BLOCKS_MAX, Integer.toUnsignedLong(request.getSampleBlocks()));
    ShardSizesResponse.Builder sizes = ShardSizesResponse.newBuilder();
    for (Range range : ranges) {
      double share = range.owned * range.bytes / Math.max(1, total);
      sizes.addBytes(
          range.owned == 0 ? 0 : liveBytes(data, range, BLOCKS_MIN + (int) (share * blocks)));
    }
    return CallResult.newBuilder().setShardSizes(sizes).build().toByteArray();
  }

  /// The seed is fixed, so that the estimate of unchanged files does not vary.
  private static long liveBytes(ReplicaData data, Range range, int blocks) {
    DoubleAdder bytes = new DoubleAdder();
    data.store()
        .sampleBlocks(
            range.start,
            range.end,
            blocks,
            Randomness.seeded(Arrays.hashCode(range.start)),
            block -> bytes.add(block.weight() * block.bytes()));
    return Math.round(range.owned * bytes.sum());
  }
}
