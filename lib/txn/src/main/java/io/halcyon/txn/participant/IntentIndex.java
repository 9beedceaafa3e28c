package io.halcyon.txn.participant;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks where a shard may have intents, including those in flight, so that other keys need no
/// intent lookup in the store. The memory per transaction is bounded: beyond a number of intents it
/// becomes a *bulk* transaction, for which only {@link KeySpans} are stored.
///
/// The participant's step modifies the index under this object's lock. Any thread may call the
/// public methods.
public final class IntentIndex {
  /// The approximate heap overhead of a key, excluding the key's bytes.
  private static final int INTENT_BYTES = 130;

  /// One transaction's intents.
  static final class Entry {
    final TxnRef txn;
    final KeySpans spans = new KeySpans();
    @Nullable TxnOutcome outcome;

    /// The number of prepares in flight.
    int preparing;

    /// How many intents were ever added.
    long added;

    private final Set<Key> keys = new LinkedHashSet<>();
    private boolean bulk;
    private long removed;
    // The transaction commits above this timestamp, if at all.
    private long pushedTo;
    private long preparedAt = Long.MAX_VALUE;
    private long heartbeatMillis;

    private Entry(TxnRef txn) {
      this.txn = txn;
    }
  }

  private final int indexedKeys;
  private final NavigableMap<Key, Entry> byKey = new TreeMap<>();
  private final Map<TxnId, Entry> byTxn = new LinkedHashMap<>();
  private final List<Entry> bulk = new ArrayList<>();
  // The number of transactions for each lowest intent timestamp.
  private final NavigableMap<Long, Integer> prepared = new TreeMap<>();
  private @Nullable Span unscanned = new Span(new Key(new byte[] {0}), null);
  private @Nullable Set<Key> removedSinceWatch;
  private long bytes;

  IntentIndex(int indexedKeys) {
    this.indexedKeys = indexedKeys;
  }

  /// Records proposed intents. The caller must call {@link #prepared} when the proposal completes.
  synchronized void preparing(TxnRef txn, List<Key> keys, long at, long nowMillis) {
    Entry entry = entry(txn, at, nowMillis);
    entry.preparing++;
    keys.forEach(key -> add(entry, key));
  }

  synchronized void prepared(TxnId txn, List<Key> keys, boolean applied) {
    Objects.requireNonNull(byTxn.get(txn)).preparing--;
    if (!applied) {
      removed(txn, keys);
    }
  }

  /// Returns the keys whose stored intents are not indexed yet; null if all are.
  @Nullable Span unscanned() {
    return unscanned;
  }

  /// Adds the next stored intents of an earlier term.
  ///
  /// @param resume the first key that was not scanned; null at the end
  synchronized void scanned(List<Intent> intents, @Nullable Key resume, long nowMillis) {
    for (Intent intent : intents) {
      if (!byKey.containsKey(intent.key())) {
        add(entry(intent.txn(), intent.preparedAt(), nowMillis), intent.key());
      }
    }
    unscanned = resume == null ? null : new Span(resume, null);
  }

  private Entry entry(TxnRef txn, long preparedAt, long nowMillis) {
    Entry entry = byTxn.computeIfAbsent(txn.id(), _ -> new Entry(txn));
    entry.heartbeatMillis = nowMillis;
    if (preparedAt < entry.preparedAt) {
      uncount(entry);
      entry.preparedAt = preparedAt;
      prepared.merge(preparedAt, 1, Integer::sum);
    }
    return entry;
  }

  private void uncount(Entry entry) {
    prepared.computeIfPresent(entry.preparedAt, (_, count) -> count == 1 ? null : count - 1);
  }

  private void add(Entry entry, Key key) {
    entry.added++;
    if (!entry.bulk && entry.keys.size() >= indexedKeys) {
      entry.bulk = true;
      bulk.add(entry);
      for (Key indexed : List.copyOf(entry.keys)) {
        entry.spans.add(indexed);
        unindex(entry, indexed);
      }
    }
    if (entry.bulk) {
      entry.spans.add(key);
    } else if (entry.keys.add(key)) {
      byKey.put(key, entry);
      bytes += INTENT_BYTES + key.bytes().length;
    }
  }

  private void unindex(Entry entry, Key key) {
    if (entry.keys.remove(key)) {
      byKey.remove(key, entry);
      bytes -= INTENT_BYTES + key.bytes().length;
    }
  }

  /// Records that a transaction's intents on these keys are removed.
  synchronized void removed(TxnId txn, List<Key> keys) {
    if (removedSinceWatch != null) {
      removedSinceWatch.addAll(keys);
    }
    Entry entry = byTxn.get(txn);
    if (entry != null) {
      entry.removed += keys.size();
      keys.forEach(key -> unindex(entry, key));
      dropIfEmpty(entry);
    }
  }

  /// Records that the first span of a bulk transaction is resolved up to `resume`.
  synchronized void swept(Entry entry, @Nullable Key resume) {
    entry.spans.advance(resume);
    dropIfEmpty(entry);
  }

  private void dropIfEmpty(Entry entry) {
    if (entry.keys.isEmpty() && entry.spans.isEmpty() && entry.preparing == 0) {
      byTxn.remove(entry.txn.id());
      bulk.remove(entry);
      uncount(entry);
    }
  }

  /// Begins to record removals, for the one page of intents that is being read.
  void watch() {
    removedSinceWatch = new HashSet<>();
  }

  /// Returns the intents that were not removed since {@link #watch}, and ends the watch.
  List<Intent> stillPresent(List<Intent> read) {
    Set<Key> removed = Objects.requireNonNull(removedSinceWatch);
    removedSinceWatch = null;
    return Lists.filter(read, intent -> !removed.contains(intent.key()));
  }

  /// Records a transaction's outcome, if it has intents here.
  synchronized void decided(TxnId txn, TxnOutcome outcome) {
    Entry entry = byTxn.get(txn);
    if (entry != null && entry.outcome == null) {
      entry.outcome = outcome;
    }
  }

  /// Records a reader's pushes of bulk transactions, so that each is pushed once per scan and not
  /// once per page.
  synchronized void recordPushes(List<PushResult> known) {
    for (PushResult pushResult : known) {
      Entry entry = byTxn.get(pushResult.txn());
      if (entry != null && entry.bulk && pushResult instanceof PushResult.Above above) {
        entry.pushedTo = Math.max(entry.pushedTo, above.pushedTo());
      }
    }
  }

  /// Returns the coordinator's push results, followed by the results for bulk transactions that
  /// decide a read at `readAt`.
  synchronized List<PushResult> pushResults(List<PushResult> known, long readAt) {
    if (bulk.isEmpty()) {
      return known;
    }
    List<PushResult> all = new ArrayList<>(known);
    for (Entry entry : bulk) {
      if (entry.outcome != null) {
        all.add(IntentVisibility.pushResult(entry.txn.id(), entry.outcome));
      } else if (entry.pushedTo >= readAt) {
        all.add(new PushResult.Above(entry.txn.id(), entry.pushedTo));
      }
    }
    return all;
  }

  /// Returns whether a transaction is known to have been pushed above a timestamp.
  public synchronized boolean isPushedAbove(TxnId txn, long readAt) {
    Entry entry = byTxn.get(txn);
    return entry != null && entry.pushedTo >= readAt;
  }

  boolean isBulk(TxnId txn) {
    Entry entry = byTxn.get(txn);
    return entry != null && entry.bulk;
  }

  /// Returns the bulk transactions whose outcome is known.
  List<Entry> resolving() {
    return bulk.isEmpty() ? List.of() : Lists.filter(bulk, entry -> entry.outcome != null);
  }

  /// Returns whether intents of a bulk transaction are being resolved in a span.
  public synchronized boolean isResolving(Span span) {
    return Lists.any(resolving(), entry -> entry.spans.within(span) != null);
  }

  /// Records a request that shows that its transaction's coordinator is alive.
  synchronized void recordActivity(Request request, long nowMillis) {
    TxnRef txn =
        switch (request) {
          case Request.Prepare prepare -> prepare.txn();
          case Request.Heartbeat heartbeat -> heartbeat.txn();
          case Request.Touch touch -> touch.txn();
          default -> null;
        };
    Entry entry = txn == null ? null : byTxn.get(txn.id());
    if (entry != null) {
      entry.heartbeatMillis = nowMillis;
    }
  }

  /// Returns whether the key may have an intent, including one that is being written or was just
  /// removed.
  boolean mayHold(Key key) {
    return byKey.containsKey(key)
        || (unscanned != null && unscanned.contains(key))
        || (!bulk.isEmpty() && Lists.any(bulk, entry -> entry.spans.contains(key)));
  }

  /// Returns the part of a span that may hold intents that commit at or below `upTo`; null if there
  /// is none. The caller must read the store after this call.
  ///
  /// @param own the transaction whose intents need not be covered
  public synchronized @Nullable Span narrow(Span span, long upTo, @Nullable TxnId own) {
    Span found = KeySpans.intersection(unscanned, span);
    Key first = byKey.ceilingKey(span.start());
    if (first != null && span.contains(first)) {
      Key last =
          span.end() == null ? byKey.lastKey() : Objects.requireNonNull(byKey.lowerKey(span.end()));
      found = KeySpans.hull(found, new Span(first, last.next()));
    }
    for (Entry entry : bulk) {
      if (entry.preparedAt <= upTo && entry.pushedTo < upTo && !entry.txn.id().equals(own)) {
        found = KeySpans.hull(found, entry.spans.within(span));
      }
    }
    return found;
  }

  /// Returns the transactions that have intents here.
  public synchronized List<IntentHolder> holders() {
    return byTxn.values().stream()
        .map(entry ->
            new IntentHolder(
                entry.txn,
                entry.preparedAt,
                entry.bulk ? Math.max(1, entry.added - entry.removed) : entry.keys.size(),
                entry.heartbeatMillis))
        .toList();
  }

  /// Returns the keys to resolve in order to remove all of a transaction's intents here. One key
  /// suffices for a bulk transaction, and none is needed once its outcome is known.
  public synchronized List<Key> keysToResolve(TxnId txn) {
    Entry entry = byTxn.get(txn);
    if (entry == null || (entry.bulk && entry.outcome != null)) {
      return List.of();
    }
    return entry.bulk ? List.of(entry.spans.first().start()) : List.copyOf(entry.keys);
  }

  /// Returns the approximate heap usage.
  public synchronized long bytes() {
    return bytes;
  }

  /// Returns whether the shard certainly has no intents.
  public synchronized boolean isEmpty() {
    return unscanned == null && byTxn.isEmpty();
  }

  /// Returns the least timestamp at which an intent may commit; `Long.MAX_VALUE` without intents.
  public synchronized long earliest() {
    if (unscanned != null) {
      return 1;
    }
    return prepared.isEmpty() ? Long.MAX_VALUE : prepared.firstKey();
  }

  /// Returns the least timestamp at which an intent in these spans may commit. Bulk transactions
  /// without intents there are ignored. Any intents that they write there later are above the
  /// closed timestamp, and so is their commit.
  public synchronized long earliest(List<Span> spans) {
    if (unscanned != null || bulk.isEmpty()) {
      return earliest();
    }
    return byTxn.values().stream()
        .filter(entry -> !entry.bulk || Lists.any(spans, span -> entry.spans.within(span) != null))
        .mapToLong(entry -> entry.preparedAt)
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
