package io.halcyon.txn.participant;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.SpanIndex;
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
/// intent lookup in the store. Of a batch it keeps only the header.
///
/// Of other intents it keeps the keys, up to a limit for each transaction. The rest, and the
/// intents of earlier terms, lie in one *unscanned* span until {@link IntentLoader} has added them.
///
/// The participant's step modifies the index under this object's lock. Any thread may call the
/// public methods.
public final class IntentIndex {
  /// The approximate heap overhead of a key, excluding the key's bytes.
  private static final int INTENT_BYTES = 130;

  /// The same for a batch.
  private static final int BATCH_BYTES = 300;

  /// One transaction's intents.
  static final class Entry {
    final TxnRef txn;
    final Set<Key> keys = new LinkedHashSet<>();

    /// The batches by their first keys, and by their spans.
    final NavigableMap<Key, BatchHeader> batches = new TreeMap<>();

    SpanIndex<BatchHeader> spans = SpanIndex.empty();
    volatile @Nullable TxnOutcome outcome;

    /// Whether some batches are from an earlier term or ownership.
    boolean inherited;

    /// The number of prepares in flight.
    int preparing;

    private long batchedIntents;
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
  // The transactions that have batches.
  private final List<Entry> batched = new ArrayList<>();
  // The number of transactions for each lowest intent timestamp.
  private final NavigableMap<Long, Integer> prepared = new TreeMap<>();
  private @Nullable Span unscanned = new Span(new Key(new byte[] {0}), null);
  // The transaction at whose intent the scan has stopped, because it has no room.
  private @Nullable Entry full;
  // What has changed since the page that is being scanned was requested.
  private @Nullable Set<Key> removedSinceScan;
  private @Nullable Span omittedSinceScan;
  private long bytes;

  IntentIndex(int indexedKeys) {
    this.indexedKeys = Math.max(1, indexedKeys);
  }

  /// Records proposed intents. The caller must call {@link #prepared} when the proposal completes.
  synchronized void preparing(TxnRef txn, List<Key> keys, long at, long nowMillis) {
    Entry entry = entry(txn, at, nowMillis);
    entry.preparing++;
    keys.forEach(key -> add(entry, key));
  }

  synchronized void prepared(TxnId txn, List<Key> keys, boolean applied) {
    Entry entry = Objects.requireNonNull(byTxn.get(txn));
    entry.preparing--;
    if (!applied) {
      removed(txn, keys);
      return;
    }
    for (Key key : keys) {
      if (!entry.keys.contains(key)) {
        unscanned = Span.cover(unscanned, Span.point(key));
        omittedSinceScan = Span.cover(omittedSinceScan, Span.point(key));
      }
    }
    dropIfEmpty(entry);
  }

  /// Records a proposed batch. The caller must call {@link #preparedBatch} when the proposal
  /// completes.
  synchronized void preparingBatch(BatchHeader batch, long nowMillis) {
    addBatch(batch, nowMillis).preparing++;
  }

  synchronized void preparedBatch(BatchHeader batch, boolean applied) {
    Objects.requireNonNull(byTxn.get(batch.txn().id())).preparing--;
    if (!applied) {
      removedBatch(batch);
    }
  }

  /// Adds the batches of earlier terms.
  synchronized void loaded(List<BatchHeader> stored, long nowMillis) {
    stored.forEach(batch -> addBatch(batch, nowMillis).inherited = true);
  }

  private Entry addBatch(BatchHeader batch, long nowMillis) {
    Entry entry = entry(batch.txn(), batch.preparedAt(), nowMillis);
    if (entry.batches.isEmpty()) {
      batched.add(entry);
    }
    entry.batches.put(batch.first(), batch);
    entry.spans = entry.spans.with(batch.span(), batch);
    entry.batchedIntents += batch.count();
    bytes += bytes(batch);
    return entry;
  }

  synchronized void removedBatch(BatchHeader batch) {
    Entry entry = Objects.requireNonNull(byTxn.get(batch.txn().id()));
    entry.batches.remove(batch.first());
    entry.spans = entry.spans.without(batch.span(), batch::equals);
    entry.batchedIntents -= batch.count();
    bytes -= bytes(batch);
    if (entry.batches.isEmpty()) {
      batched.remove(entry);
    }
    dropIfEmpty(entry);
  }

  private static long bytes(BatchHeader batch) {
    return BATCH_BYTES + batch.first().bytes().length + 2L * batch.last().bytes().length;
  }

  /// Returns whether every stored intent is indexed.
  boolean isComplete() {
    return unscanned == null;
  }

  /// Begins to scan a page, and returns its span; null if there is nothing to scan, or no room.
  @Nullable Span beginScan() {
    if (unscanned == null || (full != null && full.keys.size() > indexedKeys / 2)) {
      return null;
    }
    full = null;
    removedSinceScan = new HashSet<>();
    omittedSinceScan = null;
    return unscanned;
  }

  /// Adds the first unbatched intents of the span that {@link #beginScan} returned.
  synchronized void scanned(Span span, IntentPage page, long nowMillis) {
    Set<Key> removed = Objects.requireNonNull(removedSinceScan);
    removedSinceScan = null;
    Key resume = page.resume();
    for (Intent intent : page.intents()) {
      if (!byKey.containsKey(intent.key()) && !removed.contains(intent.key())) {
        Entry known = byTxn.get(intent.txn().id());
        Entry entry =
            entry(
                intent.txn(),
                intent.preparedAt(),
                known == null ? nowMillis : known.heartbeatMillis);
        add(entry, intent.key());
        if (!entry.keys.contains(intent.key())) {
          full = entry;
          resume = intent.key();
          break;
        }
      }
    }
    unscanned = Span.cover(resume == null ? null : new Span(resume, span.end()), omittedSinceScan);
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

  /// Indexes a key, if its transaction has room.
  private void add(Entry entry, Key key) {
    if (entry.keys.size() < indexedKeys && entry.keys.add(key)) {
      byKey.put(key, entry);
      bytes += INTENT_BYTES + key.bytes().length;
    }
  }

  /// Records that a transaction's unbatched intents on these keys are removed.
  synchronized void removed(TxnId txn, List<Key> keys) {
    if (removedSinceScan != null) {
      removedSinceScan.addAll(keys);
    }
    Entry entry = byTxn.get(txn);
    if (entry == null) {
      return;
    }
    for (Key key : keys) {
      if (entry.keys.remove(key)) {
        byKey.remove(key, entry);
        bytes -= INTENT_BYTES + key.bytes().length;
      }
    }
    dropIfEmpty(entry);
  }

  private void dropIfEmpty(Entry entry) {
    if (entry.keys.isEmpty() && entry.batches.isEmpty() && entry.preparing == 0) {
      byTxn.remove(entry.txn.id());
      uncount(entry);
    }
  }

  @Nullable Entry entryOf(TxnId txn) {
    return byTxn.get(txn);
  }

  /// Records a transaction's outcome, if it has intents here. If it has batches, the participant
  /// resolves all of its intents from its next step on.
  ///
  /// @return whether it has batches
  public synchronized boolean decided(TxnId txn, TxnOutcome outcome) {
    Entry entry = byTxn.get(txn);
    if (entry != null && entry.outcome == null) {
      entry.outcome = outcome;
    }
    return hasBatches(txn);
  }

  /// Records a reader's pushes of transactions with batches, so that each is pushed once per scan
  /// and not once per page.
  synchronized void recordPushes(List<PushResult> known) {
    for (PushResult pushResult : known) {
      Entry entry = byTxn.get(pushResult.txn());
      if (entry != null
          && !entry.batches.isEmpty()
          && pushResult instanceof PushResult.Above above) {
        entry.pushedTo = Math.max(entry.pushedTo, above.pushedTo());
      }
    }
  }

  /// Returns the coordinator's push results, followed by the results for transactions with batches
  /// that decide a read at `readAt`.
  synchronized List<PushResult> pushResults(List<PushResult> known, long readAt) {
    if (batched.isEmpty()) {
      return known;
    }
    List<PushResult> all = new ArrayList<>(known);
    for (Entry entry : batched) {
      TxnOutcome outcome = entry.outcome;
      if (outcome != null) {
        all.add(IntentVisibility.pushResult(entry.txn.id(), outcome));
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

  /// Returns whether a transaction has more unbatched intents than are indexed, or as many.
  boolean isLarge(TxnId txn) {
    Entry entry = byTxn.get(txn);
    return entry != null && entry.keys.size() >= indexedKeys;
  }

  public synchronized boolean isDecided(TxnId txn) {
    Entry entry = byTxn.get(txn);
    return entry != null && entry.outcome != null;
  }

  boolean hasBatches(TxnId txn) {
    Entry entry = batched.isEmpty() ? null : byTxn.get(txn);
    return entry != null && !entry.batches.isEmpty();
  }

  /// Returns the transactions with batches whose outcome is known.
  List<Entry> resolving() {
    return batched.isEmpty() ? List.of() : Lists.filter(batched, entry -> entry.outcome != null);
  }

  /// Returns whether batches in a span are being resolved. Reads do not wait for that, so they need
  /// a snapshot.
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
          case Request.ResolveAll all -> all.txn();
          default -> null;
        };
    Entry entry = txn == null ? null : byTxn.get(txn.id());
    if (entry != null) {
      entry.heartbeatMillis = nowMillis;
    }
  }

  /// Returns whether the key may have an intent, including one that was just removed. The answer
  /// does not hold for a key whose prepare is in flight.
  boolean mayHold(Key key) {
    return byKey.containsKey(key)
        || (unscanned != null && unscanned.contains(key))
        || (!batched.isEmpty()
            && Lists.any(batched, entry -> !entry.spans.containing(key).isEmpty()));
  }

  /// Returns the part of a span that may hold intents that commit at or below `upTo`; null if there
  /// is none. The caller must read the store after this call.
  ///
  /// @param own the transaction whose intents need not be covered
  public synchronized @Nullable Span narrow(Span span, long upTo, @Nullable TxnId own) {
    Span found = Span.intersection(unscanned, span);
    Key first = byKey.ceilingKey(span.start());
    if (first != null && span.contains(first)) {
      Key last =
          span.end() == null ? byKey.lastKey() : Objects.requireNonNull(byKey.lowerKey(span.end()));
      found = Span.cover(found, new Span(first, last.next()));
    }
    for (Entry entry : batched) {
      if (entry.preparedAt <= upTo && entry.pushedTo < upTo && !entry.txn.id().equals(own)) {
        found = Span.cover(found, entry.spans.within(span));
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
                entry.batchedIntents + entry.keys.size(),
                entry.heartbeatMillis))
        .toList();
  }

  /// Returns the indexed keys of a transaction's unbatched intents.
  public synchronized List<Key> unbatchedKeys(TxnId txn) {
    Entry entry = byTxn.get(txn);
    return entry == null ? List.of() : List.copyOf(entry.keys);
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

  /// Returns the least timestamp at which an intent in these spans may commit. A transaction that
  /// has only batches, and none there, is ignored. Any intents that it writes there later are above
  /// the closed timestamp, and so is its commit.
  public synchronized long earliest(List<Span> spans) {
    if (unscanned != null && Lists.any(spans, unscanned::overlaps)) {
      return 1;
    }
    if (batched.isEmpty()) {
      return prepared.isEmpty() ? Long.MAX_VALUE : prepared.firstKey();
    }
    return byTxn.values().stream()
        .filter(entry ->
            entry.batches.isEmpty()
                || !entry.keys.isEmpty()
                || Lists.any(spans, span -> entry.spans.within(span) != null))
        .mapToLong(entry -> entry.preparedAt)
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
