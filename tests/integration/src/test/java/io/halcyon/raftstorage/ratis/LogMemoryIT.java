package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.testing.Eventually;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.raftstorage.log.TestEntries;
import io.halcyon.raftstorage.ratis.internal.SegmentCache;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogMemoryIT {
  private static final NodeId NODE = new NodeId(1);
  private static final long HEAP_BYTES = 1 << 20;
  private static final long RECORDS_MAX = HEAP_BYTES / 16 / 200;
  private static final int SHARDS = 3;

  /// No log comes near the limits of `node.raft`, or becomes idle.
  @Test
  void logsTogetherStayWithinTheirPartOfTheHeap(@TempDir Path directory) {
    try (var nodes =
        new RatisNodes(directory, RaftConfig.DEFAULT, SystemClock.INSTANCE, HEAP_BYTES)) {
      List<RatisCluster> shards =
          Stream.generate(() -> new RatisCluster(nodes)).limit(SHARDS).toList();
      shards.getFirst().start(NODE, List.of(NODE));
      long before = directBytes();
      shards.stream().skip(1).forEach(shard -> shard.start(NODE, List.of(NODE)));
      assertThat(directBytes() - before).isLessThan(RaftConfig.DEFAULT.entryBytesMax());
      for (int i = 0; i < RECORDS_MAX; i++) {
        writeToEach(shards);
      }

      Eventually.holds(
          "small logs",
          () -> {
            writeToEach(shards); // a sealed segment is closed by the next entry
            return sum(nodes, shards, log -> new SegmentCache(log).heapBytes()) <= HEAP_BYTES / 16
                && sum(nodes, shards, log -> log.getNextIndex() - log.getStartIndex())
                    <= RECORDS_MAX;
          });
    }
  }

  private static long directBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(each -> each.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }

  private static void writeToEach(List<RatisCluster> shards) {
    for (RatisCluster shard : shards) {
      byte[] entry = TestEntries.put(shard.listener(shard.leader()).ledTerm, "k", "v".repeat(300));
      assertThat(shard.log(NODE).propose(entry).join()).isInstanceOf(Outcome.Applied.class);
    }
  }

  private static long sum(
      RatisNodes nodes, List<RatisCluster> shards, ToLongFunction<RaftLog> size) {
    return shards.stream()
        .map(shard -> Objects.requireNonNull(nodes.host(NODE).division(shard.shard())).getRaftLog())
        .mapToLong(size)
        .sum();
  }
}
