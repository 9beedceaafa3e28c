package io.halcyon.raftstorage.ratis;

import io.halcyon.raftstorage.ratis.internal.SegmentCache;
import io.halcyon.raftstorage.ratis.internal.SegmentSeal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/// Bounds the heap of all logs of a node (docs/internals/raft-and-ratis.md#memory).
///
/// Ratis caches recent entries, and keeps a record of each entry until it is purged. A log may use
/// as much as `node.raft` allows until the logs together exceed a limit. Those that have more than
/// an equal share then give it up.
///
/// Thread-safe.
final class LogMemory {
  /// Ratis's record of an entry: its term, its offset and a node of a skip list.
  private static final int RECORD_BYTES = 200;

  private static final int CHECKS_PER_LIMIT = 4;

  private final long cacheBytesMax;
  private final long recordsMax;
  private final long heldRecordsMax;
  private final LogRetention configured;
  private final Supplier<List<RaftServer.Division>> divisions;
  private final Executor background;
  private final AtomicLong uncheckedBytes = new AtomicLong();
  private final AtomicBoolean checking = new AtomicBoolean();
  private volatile LogRetention retention;

  /// @param neededIndex see {@link LogInspection#neededIndex}
  private record Usage(
      RaftServer.Division division,
      SegmentCache cache,
      long records,
      long appliedIndex,
      long neededIndex) {}

  /// @param background runs the checks, which wait for the logs' locks
  LogMemory(
      RaftConfig config,
      long heapBytes,
      Supplier<List<RaftServer.Division>> divisions,
      Executor background) {
    this.cacheBytesMax = heapBytes / 16;
    this.recordsMax = heapBytes / 16 / RECORD_BYTES;
    this.heldRecordsMax = heapBytes / 8 / RECORD_BYTES;
    this.configured = LogRetention.of(config);
    this.retention = configured;
    this.divisions = divisions;
    this.background = background;
  }

  /// Returns how much each log may retain at present.
  LogRetention retention() {
    return retention;
  }

  /// Counts an applied entry of any log, so that fast writes are checked more often.
  void applied(int bytes) {
    if (uncheckedBytes.addAndGet(bytes) >= cacheBytesMax / CHECKS_PER_LIMIT) {
      startCheck();
    }
  }

  /// Starts a check, unless one is running.
  void startCheck() {
    if (checking.compareAndSet(false, true)) {
      uncheckedBytes.set(0);
      background.execute(() -> {
        try {
          List<Usage> logs = measure();
          limitCaches(logs);
          limitRecords(logs);
        } finally {
          checking.set(false);
        }
      });
    }
  }

  private List<Usage> measure() {
    List<Usage> logs = new ArrayList<>();
    for (RaftServer.Division division : divisions.get()) {
      try {
        RaftLog log = division.getRaftLog();
        long first = log.getStartIndex();
        logs.add(
            new Usage(
                division,
                new SegmentCache(log),
                first < 0 ? 0 : log.getNextIndex() - first,
                division.getInfo().getLastAppliedIndex(),
                LogInspection.neededIndex(division)));
      } catch (IllegalStateException _) {
        // Ratis throws for any query of a closed log, which holds nothing.
      }
    }
    return logs;
  }

  /// Evicts closed segments first. If that is not enough, seals the large open ones, which a later
  /// check evicts. A seal costs its log a few syncs.
  private void limitCaches(List<Usage> logs) {
    if (cachedBytes(logs) > cacheBytesMax) {
      for (Usage log : logs) {
        log.cache().evict(log.appliedIndex(), log.neededIndex());
      }
    }
    if (cachedBytes(logs) > cacheBytesMax) {
      for (Usage log : logs) {
        if (log.cache().openHeapBytes() > cacheBytesMax / logs.size()) {
          SegmentSeal.sealOpenSegment(log.division());
        }
      }
    }
  }

  private static long cachedBytes(List<Usage> logs) {
    return logs.stream().mapToLong(log -> log.cache().heapBytes()).sum();
  }

  /// Logs that are held for a follower divide a limit of their own. Within the others' limit, a
  /// follower could not catch up on a busy node.
  private void limitRecords(List<Usage> logs) {
    long share = recordsMax / Math.max(1, logs.size());
    long records = 0;
    int held = 0;
    for (Usage log : logs) {
      if (log.neededIndex() < log.appliedIndex() - share) {
        held++;
      } else {
        records += log.records();
      }
    }
    LogRetention next = configured.holdingAtMost(heldRecordsMax / Math.max(1, held));
    retention = records > recordsMax ? next.keepingAtMost(share) : next;
    if (records > recordsMax) {
      for (Usage log : logs) {
        // Only closed segments can be purged.
        if (log.cache().openEntries() > share / 2) {
          SegmentSeal.sealOpenSegment(log.division());
        }
      }
    }
  }
}
