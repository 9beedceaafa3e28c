package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Queues a shard's ownership changes, and evaluates each in isolation. Everything that was
/// evaluated under the old ownership is applied first, and nothing else is evaluated until the
/// change is applied.
///
/// Owned by the shard's executor, except for {@link #add}.
final class Rulings {
  private final Replica replica;
  private final Serving serving;
  private final Admittance admittance;
  private final ConcurrentLinkedQueue<PendingWrite> asked = new ConcurrentLinkedQueue<>();
  private @Nullable InFlightEntry proposed;

  Rulings(Replica replica, Serving serving, Admittance admittance) {
    this.replica = replica;
    this.serving = serving;
    this.admittance = admittance;
  }

  /// Queues a change. The caller then schedules a run. Callable from any thread.
  void add(PendingWrite write) {
    asked.add(write);
  }

  /// Proposes the next queued change, if no entry is in flight.
  ///
  /// @return whether all other evaluation must wait; the completion of an entry in flight triggers
  ///   the next call
  boolean comeFirst(
      LeaderState leader, EntryWriter writer, BiConsumer<LeaderState, InFlightEntry> propose) {
    InFlightEntry before = proposed;
    if (before != null && before.outcome == null && leader.inFlightCount() > 0) {
      return true;
    }
    proposed = null;
    PendingWrite write;
    while ((write = asked.peek()) != null && replica.bound().ready()) {
      if (leader.inFlightCount() > 0) {
        return true;
      }
      asked.remove();
      writer.begin(leader.term);
      Failure refused = admittance.refusal(write, leader.term);
      if (refused == null) {
        refused = ((Command.Rule) write.command()).ruling().write(replica.tenancy(), writer);
      }
      if (refused == null) {
        InFlightEntry entry = new InFlightEntry(serving.lease().session(), serving.clock().peek());
        write.evaluated(0, Evaluator.NOTHING);
        entry.add(write);
        proposed = entry;
        leader.begin(entry);
        propose.accept(leader, entry);
        return true;
      }
      write.fail(refused);
    }
    return false;
  }

  void refuseAll(Failure failure) {
    proposed = null;
    PendingWrite write;
    while ((write = asked.poll()) != null) {
      write.fail(failure);
    }
  }
}
