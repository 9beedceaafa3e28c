package io.halcyon.raftstorage.ratis.internal;

import static io.halcyon.raftstorage.ratis.internal.TestLogs.MIB;
import static io.halcyon.raftstorage.ratis.internal.TestLogs.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Eventually;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteBufferTest {
  private static final int SMALL = WriteBuffer.SMALL_BYTES;

  @TempDir Path directory;
  private final LargeBufferPool pool = new LargeBufferPool();

  @Test
  void aLogHoldsLittleDirectMemory() throws IOException {
    try (RaftLog first = open("first")) {
      first.appendEntry(entry(1, 0, MIB)).join(); // also allocates what all logs share
      long before = directBytes();
      try (RaftLog second = open("second")) {
        second.appendEntry(entry(1, 0, 3 * MIB)).join();

        assertThat(directBytes() - before).isLessThanOrEqualTo(SMALL);
      }
    }
  }

  @Test
  void logsShareALargeBufferWhichIsFreedWhenUnused() throws IOException {
    try (RaftLog first = open("first");
        RaftLog second = open("second")) {
      for (RaftLog log : List.of(first, second)) {
        log.appendEntry(entry(1, 0, MIB)).join();
        log.appendEntry(entry(1, 1, 100)).join();
        assertThat(pool.freeCount()).isEqualTo(1);
        pool.trim();
      }
      pool.trim();

      assertThat(pool.freeCount()).isZero();
    }
  }

  /// The entries are queued while a sync waits, so that they are buffered together: they outgrow
  /// each size, overflow the largest, and roll the segment. A later term then replaces some.
  @Test
  void theFilesAreThoseThatRatisWritesAlone() throws IOException {
    int[] sizes = {
      100, SMALL - 200, 100, 100, SMALL, 5 * SMALL, 100, 4 * MIB - 100, 100, MIB, MIB, 3 * MIB, 1
    };
    for (String name : List.of("plain", "replaced")) {
      var queued = new CompletableFuture<Void>();
      var machine =
          new BaseStateMachine() {
            @Override
            public CompletableFuture<Void> flush(long index) {
              return queued;
            }
          };
      try (RaftLog log = TestLogs.open(directory.resolve(name), machine)) {
        if (name.equals("replaced")) {
          WriteBuffer.install(log, pool);
        }
        List<LogEntryProto> entries = new ArrayList<>();
        for (int size : sizes) {
          entries.add(entry(1, entries.size(), size));
        }
        var _ = log.append(entries);
        var last = log.append(List.of(entry(2, sizes.length - 2, MIB))).getLast();
        queued.complete(null);
        last.join();
        Eventually.holds("a sync", () -> log.getFlushIndex() == sizes.length - 2);
      }
    }

    Path plain = directory.resolve("plain/current");
    Path replaced = directory.resolve("replaced/current");
    String[] segments = plain.toFile().list((_, name) -> name.startsWith("log_"));
    assertThat(segments).hasSize(4);
    for (String segment : segments) {
      assertThat(replaced.resolve(segment)).hasSameBinaryContentAs(plain.resolve(segment));
    }
  }

  private RaftLog open(String name) throws IOException {
    RaftLog log = TestLogs.open(directory.resolve(name), new BaseStateMachine());
    WriteBuffer.install(log, pool);
    return log;
  }

  private static long directBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(each -> each.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }
}
