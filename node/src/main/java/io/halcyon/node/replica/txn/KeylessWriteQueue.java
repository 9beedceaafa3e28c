package io.halcyon.node.replica.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.Evaluator;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.write.RecordsCheck;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.util.ArrayDeque;
import java.util.Deque;

/// Queues the keyless writes that share entries with the participant's proposals.
///
/// Owned by the shard's executor.
final class KeylessWriteQueue {
  private final RecordsCheck recordsCheck;
  private final int entryBytesMax;
  private final Deque<PendingWrite> waiting = new ArrayDeque<>();
  private boolean filledLast;

  KeylessWriteQueue(RecordsCheck recordsCheck, int entryBytesMax) {
    this.recordsCheck = recordsCheck;
    this.entryBytesMax = entryBytesMax;
  }

  void add(PendingWrite write) {
    waiting.add(write);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /// Moves writes into an empty entry until it is full.
  ///
  /// @param othersWait whether the participant has proposals; they get at least every second entry
  void fill(EntryWriter writer, InFlightEntry entry, boolean othersWait) {
    if (filledLast && othersWait) {
      filledLast = false;
      return;
    }
    while (!waiting.isEmpty() && (entry.writes.isEmpty() || writer.bytes() < entryBytesMax)) {
      PendingWrite write = waiting.remove();
      // Checked only now, because ownership changes overtake the writes in this queue.
      Failure refused =
          write.command() instanceof Command.Records records ? recordsCheck.check(records) : null;
      if (refused == null) {
        write.setResult(Evaluator.keyless((Command.Keyless) write.command(), writer));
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
