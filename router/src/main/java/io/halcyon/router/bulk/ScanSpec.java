package io.halcyon.router.bulk;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.proto.internal.v1.FragmentWrite;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.router.dispatch.BlockingShardClient;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.storage.WritePage.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What all requests of a {@link RunningScan} and of its subranges share; see {@link
/// BulkAccess#scan}.
///
/// @param shards the number of shards on which the scan began
record ScanSpec(
    BlockingShardClient calls,
    long readAt,
    boolean followerRead,
    ByteString fragment,
    List<Write> writes,
    int shards,
    TrafficMeter meter,
    MemoryPool prefetchMemory,
    MemoryPool backfillMemory,
    Supplier<@Nullable MessageReservation> reservations,
    BooleanSupplier isBulk,
    Consumer<List<byte[]>> pusher) {

  /// Returns the transaction's own writes that belong to each shard.
  IntFunction<List<FragmentWrite>> writesByShard(ShardMap map) {
    Map<Integer, List<FragmentWrite>> byShard = new HashMap<>();
    for (Write write : writes) {
      var sent = FragmentWrite.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(write.key()));
      if (write.value() != null) {
        sent.setValue(UnsafeByteOperations.unsafeWrap(write.value()));
      }
      byShard.computeIfAbsent(map.locate(write.key()), _ -> new ArrayList<>()).add(sent.build());
    }
    return shard -> byShard.getOrDefault(shard, List.of());
  }
}
