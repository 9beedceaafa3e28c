package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.util.ArrayDeque;
import java.util.Deque;

/// The keyless writes that wait for an entry beside a participant's proposals.
///
/// Owned by the proposer's turn.
final class Housekeeping {
  private final Tenancy tenancy;
  private final int entryBytesMax;
  private final Deque<PendingWrite> waiting = new ArrayDeque<>();
  private boolean filledLast;

  Housekeeping(Tenancy tenancy, int entryBytesMax) {
    this.tenancy = tenancy;
    this.entryBytesMax = entryBytesMax;
  }

  void add(PendingWrite write) {
    waiting.add(write);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /// Moves writes into an empty entry until that is full.
  ///
  /// @param othersWait whether there are proposals; they get every other entry at least
  void fill(EntryWriter writer, InFlightEntry entry, boolean othersWait) {
    if (filledLast && othersWait) {
      filledLast = false;
      return;
    }
    while (!waiting.isEmpty() && (entry.writes.isEmpty() || writer.bytes() < entryBytesMax)) {
      PendingWrite write = waiting.remove();
      // Judged now, since rulings overtake what waits here.
      Failure refused =
          write.command() instanceof Command.Records records ? tenancy.refusal(records) : null;
      if (refused == null) {
        write.evaluated(0, Evaluator.keyless((Command.Keyless) write.command(), writer));
        entry.add(write);
      } else {
        write.fail(refused);
      }
    }
    filledLast = writer.bytes() >= entryBytesMax;
  }

  void failAll(Failure failure) {
    waiting.forEach(write -> write.fail(failure));
    waiting.clear();
  }
}
