package io.halcyon.node.replica;

import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// When the intents of a shard were prepared: those in its store, and those in flight. Nothing at
/// or above the earliest of them can be called complete.
///
/// Owned by the proposer's turn, except for {@link #holders}.
final class IntentIndex {
  /// What it takes of the heap for a key besides its bytes, about.
  private static final int INTENT_BYTES = 110;

  private record Laid(IntentHolder holder, long preparedAt) {}

  private final TreeMap<Key, Laid> intents = new TreeMap<>();
  private final TreeMap<Long, Integer> counts = new TreeMap<>();
  private final Map<TxnId, IntentHolder> holders = new ConcurrentHashMap<>();
  private final LongSupplier nanos;
  private long bytes;

  /// @param nanos the node's monotonic clock
  IntentIndex(LongSupplier nanos) {
    this.nanos = nanos;
  }

  void add(Intent intent) {
    remove(intent.key());
    IntentHolder holder =
        holders.computeIfAbsent(
            intent.txn().id(),
            _ -> new IntentHolder(intent.txn(), intent.preparedAt(), nanos.getAsLong()));
    holder.count(1);
    intents.put(intent.key(), new Laid(holder, intent.preparedAt()));
    bytes += INTENT_BYTES + intent.key().bytes().length;
    count(intent.preparedAt(), 1);
  }

  private void remove(Key key) {
    Laid before = intents.remove(key);
    if (before != null) {
      bytes -= INTENT_BYTES + key.bytes().length;
      count(before.preparedAt(), -1);
      if (before.holder().count(-1) == 0) {
        holders.remove(before.holder().txn().id());
      }
    }
  }

  /// Takes note of a request that shows its transaction's coordinator to be at work.
  void heard(Request request) {
    TxnRef txn =
        switch (request) {
          case Request.Prepare prepare -> prepare.txn();
          case Request.Heartbeat heartbeat -> heartbeat.txn();
          case Request.Touch touch -> touch.txn();
          default -> null;
        };
    IntentHolder holder = txn == null ? null : holders.get(txn.id());
    if (holder != null) {
      holder.heard(nanos.getAsLong());
    }
  }

  /// Returns the transactions that have intents here. Any thread.
  List<IntentHolder> holders() {
    return List.copyOf(holders.values());
  }

  private void count(long at, int change) {
    counts.merge(at, change, (a, b) -> a + b == 0 ? null : a + b);
  }

  /// Takes note of changes that were proposed.
  void proposed(List<Change> changes) {
    for (Change change : changes) {
      if (change instanceof Change.PutIntent put) {
        add(put.intent());
      }
    }
  }

  /// Takes note of what became of them.
  void landed(List<Change> changes, boolean applied) {
    for (Change change : changes) {
      if (change instanceof Change.RemoveIntent remove && applied) {
        remove(remove.key());
      } else if (change instanceof Change.PutIntent put && !applied) {
        remove(put.intent().key());
      }
    }
  }

  /// Returns whether the key has an intent, or may have one soon or have had one just now.
  boolean mayHold(Key key) {
    return intents.containsKey(key);
  }

  /// Returns the same of any key in a span.
  boolean mayHold(Span span) {
    Key first = intents.ceilingKey(span.start());
    return first != null && span.contains(first);
  }

  long bytes() {
    return bytes;
  }

  boolean isEmpty() {
    return intents.isEmpty();
  }

  /// Returns the least timestamp at which an intent may commit; `Long.MAX_VALUE` without intents.
  long earliest() {
    return counts.isEmpty() ? Long.MAX_VALUE : counts.firstKey();
  }
}
