package io.halcyon.node.replica.state;

import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.raftstorage.log.ReplicatedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// One log entry from the start of its evaluation until it is applied or known to be lost, with its
/// keyless writes and the reads that wait for it.
///
/// The list of writes is owned by the evaluating thread, and later by the completing thread. The
/// list of waiters is guarded by this object's lock.
public final class InFlightEntry {
  public final List<PendingWrite> writes = new ArrayList<>();

  /// The ids of the participant's proposals in this entry.
  public final List<Long> proposals = new ArrayList<>(0);

  /// The number of callers that wait for those proposals.
  public int awaitedCount;

  /// The queue in which the participant that made the proposals receives this entry once it has
  /// completed; null if the entry is not a participant's.
  public @Nullable Queue<InFlightEntry> completionQueue;

  public long proposedNanos;
  public long replicationNanos;
  public ReplicatedLog.@Nullable Outcome outcome;
  private @Nullable List<Runnable> waiters = new ArrayList<>();

  public void add(PendingWrite write) {
    writes.add(write);
  }

  /// Runs the task once the entry is done; immediately if it already is.
  public void whenDone(Runnable task) {
    synchronized (this) {
      if (waiters != null) {
        waiters.add(task);
        return;
      }
    }
    task.run();
  }

  /// Marks the entry done and runs the waiting tasks.
  public void markDone() {
    List<Runnable> woken;
    synchronized (this) {
      woken = waiters == null ? List.of() : waiters;
      waiters = null;
    }
    woken.forEach(Runnable::run);
  }
}
