package io.halcyon.node.replica.write;

import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.rpc.trace.TraceSpan;
import java.util.function.LongSupplier;

/// Adds the replication of a log entry, and the leader's fsyncs during it, to the traces of the
/// requests that waited for the entry. Many requests share an entry, so the spans are added
/// afterwards. Thread-safe.
public final class ReplicationSpans {
  /// More than the entries that are ever in flight.
  private static final int SYNCS_KEPT = 8;

  private final LongSupplier nowNanos;
  private final long[] startedNanos = new long[SYNCS_KEPT];
  private final long[] tookNanos = new long[SYNCS_KEPT];
  private int next;

  public ReplicationSpans(LongSupplier nowNanos) {
    this.nowNanos = nowNanos;
  }

  /// Records an fsync of the log that has just finished.
  public synchronized void synced(long nanos) {
    startedNanos[next] = nowNanos.getAsLong() - nanos;
    tookNanos[next] = nanos;
    next = (next + 1) % SYNCS_KEPT;
  }

  /// @param entry an entry whose outcome is known
  public void record(TraceSpan request, InFlightEntry entry) {
    if (request.sampled()) {
      recordSyncs(
          request.past(
              "raft replicate", nowNanos.getAsLong() - entry.proposedNanos, entry.replicationNanos),
          entry);
    }
  }

  private synchronized void recordSyncs(TraceSpan replication, InFlightEntry entry) {
    for (int i = 0; i < SYNCS_KEPT; i++) {
      long endedAfter = startedNanos[i] + tookNanos[i] - entry.proposedNanos;
      if (tookNanos[i] > 0 && endedAfter >= 0 && endedAfter <= entry.replicationNanos) {
        var _ = replication.past("fsync", nowNanos.getAsLong() - startedNanos[i], tookNanos[i]);
      }
    }
  }
}
