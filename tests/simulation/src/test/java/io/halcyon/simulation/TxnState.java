package io.halcyon.simulation;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.participant.ShardState;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.IntentBatch;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The replicated state of a shard, in memory.
final class TxnState implements ShardState {
  private static final Key NO_KEY = Key.of("");

  record OnKey(TxnId txn, Key key) {}

  private final TxnSimulationContext context;
  private final NavigableMap<Key, NavigableMap<Long, Optional<Value>>> versions = new TreeMap<>();
  private final NavigableMap<Key, Intent> intents = new TreeMap<>();
  private final Map<TxnId, TxnOutcome> records = new HashMap<>();
  private final Map<RequestId, RequestOutcome> outcomes = new HashMap<>();
  // The anchor keys with which transaction records and request outcomes move.
  private final Map<TxnId, Key> anchors = new HashMap<>();
  private final Map<RequestId, Key> requests = new HashMap<>();
  private final Map<OnKey, TxnOutcome> resolved = new HashMap<>();
  private final TxnBatches batches = new TxnBatches();
  private final Map<TxnId, TxnOutcome> ended = new HashMap<>();
  private long forgottenBefore;
  private boolean hidesIntents;
  private boolean asksForWriter;
  // The keys that the shard serves, which may be fewer than it stores.
  private Set<Key> owned;

  TxnState(TxnSimulationContext context, Set<Key> owned) {
    this.context = context;
    this.owned = owned;
  }

  /// Returns the deduplication horizon.
  long mark() {
    return forgottenBefore;
  }

  /// Hides the intents of absent keys, for a mutation.
  void hideIntents(boolean hides) {
    hidesIntents = hides;
  }

  /// Sets whether a request that locks or writes is being evaluated, for mutations.
  void askForWriter(boolean asks) {
    asksForWriter = asks;
  }

  TxnBatches storedBatches() {
    return batches;
  }

  /// Returns the intents that a resolution of a batch applies to.
  List<Intent> resolvedBy(Change.ResolveBatch resolve) {
    boolean all = !resolve.inherited() || context.hasMutation(TxnMutation.HALF_RESOLVES_ALL_KEYS);
    return batches
        .intents(resolve.batch())
        .filter(intent -> all || owned.contains(intent.key()))
        .toList();
  }

  /// Returns whether the marker of an attempt is stored, or no longer needed.
  boolean stopsPreparesOf(TxnId txn) {
    return ended.containsKey(txn) || txn.request().createdMillis() < forgottenBefore;
  }

  void owns(Set<Key> keys) {
    owned = keys;
  }

  Set<Key> owned() {
    return owned;
  }

  void apply(Change change) {
    switch (change) {
      case Change.PutVersion put ->
          versions
              .computeIfAbsent(put.key(), _ -> new TreeMap<>())
              .put(put.at(), Optional.ofNullable(put.value()));
      case Change.PutIntent put -> intents.put(put.intent().key(), put.intent());
      case Change.RemoveIntent remove -> intents.remove(remove.key());
      case Change.PutBatch put -> batches.put(put.batch());
      case Change.ResolveBatch resolve -> {
        if (resolve.outcome() instanceof TxnOutcome.Committed(long at)) {
          resolvedBy(resolve)
              .forEach(intent -> apply(new Change.PutVersion(intent.key(), at, intent.value())));
        }
        batches.remove(resolve.batch());
      }
      case Change.RememberEnded remember -> ended.put(remember.txn(), remember.outcome());
      case Change.PutRecord put -> {
        records.put(put.txn().id(), put.outcome());
        anchors.put(put.txn().id(), put.txn().anchor());
      }
      case Change.RemoveRecord remove -> records.remove(remove.txn().id());
      case Change.RememberRequest remember -> {
        outcomes.put(remember.request(), remember.outcome());
        requests.put(remember.request(), remember.anchor());
      }
      case Change.RememberResolved remember ->
          resolved.put(new OnKey(remember.txn(), remember.key()), remember.outcome());
      case Change.ForgetBefore forget -> forget(forget.millis());
      case Change.Load load -> throw new IllegalStateException("nobody loads anything: " + load);
    }
  }

  /// Returns the transactions that have a commit record.
  Stream<TxnRef> committed() {
    return anchors.entrySet().stream()
        .filter(anchor -> records.get(anchor.getKey()) instanceof TxnOutcome.Committed)
        .map(anchor -> new TxnRef(anchor.getKey(), anchor.getValue()));
  }

  /// All records that belong to a set of keys. The markers of ended attempts belong to every key.
  record Part(
      Set<Key> keys,
      Map<Key, Map<Long, Optional<Value>>> versions,
      Map<Key, Intent> intents,
      Map<TxnRef, TxnOutcome> records,
      Map<RequestId, RequestOutcome> outcomes,
      Map<RequestId, Key> requests,
      Map<OnKey, TxnOutcome> resolved,
      Map<TxnId, TxnOutcome> ended,
      List<IntentBatch> batches) {
    static Part nothing(Set<Key> keys) {
      return new Part(
          keys, Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), List.of());
    }
  }

  /// Returns what a move of these keys copies, which includes no batch.
  Part part(Set<Key> keys) {
    return part(
        keys, context.hasMutation(TxnMutation.MOVE_WITHOUT_MARKERS) ? Map.of() : ended, List.of());
  }

  /// Returns all records.
  Part whole() {
    return part(new TreeSet<>(TxnSimulationContext.KEYS), ended, batches.all());
  }

  /// Returns all records but the batches, for mutations.
  Part withoutBatches() {
    return part(new TreeSet<>(TxnSimulationContext.KEYS), ended, List.of());
  }

  private Part part(Set<Key> keys, Map<TxnId, TxnOutcome> markers, List<IntentBatch> included) {
    Map<Key, Map<Long, Optional<Value>>> copied = new TreeMap<>();
    versions.forEach((key, all) -> {
      if (keys.contains(key)) {
        copied.put(key, new TreeMap<>(all));
      }
    });
    Map<TxnRef, TxnOutcome> decided = new HashMap<>();
    records.forEach((txn, outcome) -> {
      Key anchor = anchors.get(txn);
      if (anchor != null && keys.contains(anchor)) {
        decided.put(new TxnRef(txn, anchor), outcome);
      }
    });
    Map<RequestId, Key> remembered = new HashMap<>(requests);
    remembered.values().retainAll(keys);
    Map<RequestId, RequestOutcome> answers = new HashMap<>(outcomes);
    answers.keySet().retainAll(remembered.keySet());
    Map<Key, Intent> laid = new TreeMap<>(intents);
    laid.keySet().retainAll(keys);
    Map<OnKey, TxnOutcome> over = new HashMap<>(resolved);
    over.keySet().removeIf(on -> !keys.contains(on.key));
    boolean forgets = context.hasMutation(TxnMutation.MOVE_WITHOUT_REQUESTS);
    return new Part(
        keys,
        copied,
        context.hasMutation(TxnMutation.MOVE_WITHOUT_INTENTS) ? Map.of() : laid,
        context.hasMutation(TxnMutation.MOVE_WITHOUT_RECORDS) ? Map.of() : decided,
        forgets ? Map.of() : answers,
        remembered,
        over,
        Map.copyOf(markers),
        included);
  }

  /// Replaces all records of the part's keys. Batches and markers are only added.
  void take(Part part) {
    versions.keySet().removeAll(part.keys);
    intents.keySet().removeAll(part.keys);
    records.keySet().removeIf(txn -> part.keys.contains(anchors.getOrDefault(txn, NO_KEY)));
    outcomes.keySet().removeIf(id -> part.keys.contains(requests.getOrDefault(id, NO_KEY)));
    resolved.keySet().removeIf(on -> part.keys.contains(on.key));
    part.versions.forEach((key, all) -> versions.put(key, new TreeMap<>(all)));
    intents.putAll(part.intents);
    part.records.forEach((txn, outcome) -> {
      records.put(txn.id(), outcome);
      anchors.put(txn.id(), txn.anchor());
    });
    outcomes.putAll(part.outcomes);
    requests.putAll(part.requests);
    resolved.putAll(part.resolved);
    ended.putAll(part.ended);
    part.batches.forEach(batches::put);
  }

  private void forget(long millis) {
    forgottenBefore = Math.max(forgottenBefore, millis);
    outcomes.keySet().removeIf(request -> request.createdMillis() < millis);
    resolved.keySet().removeIf(on -> on.txn.request().createdMillis() < millis);
    ended.keySet().removeIf(txn -> txn.request().createdMillis() < millis);
    records
        .entrySet()
        .removeIf(record ->
            record.getValue() instanceof TxnOutcome.Aborted
                && record.getKey().request().createdMillis() < millis);
  }

  @Override
  public Version at(Key key, long readAt) {
    NavigableMap<Long, Optional<Value>> all = versions.get(key);
    var found = all == null ? null : all.floorEntry(readAt);
    return found == null
        ? Version.ABSENT
        : new Version(found.getKey(), found.getValue().orElse(null));
  }

  @Override
  public long lastWriteAfter(Key key, long after) {
    NavigableMap<Long, Optional<Value>> all = versions.get(key);
    return all == null || all.lastKey() <= after ? 0 : all.lastKey();
  }

  @Override
  public long firstDeletionAfter(Key key, long after) {
    NavigableMap<Long, Optional<Value>> all = versions.get(key);
    return all == null
        ? 0
        : all.tailMap(after, false).entrySet().stream()
            .filter(version -> version.getValue().isEmpty())
            .mapToLong(version -> version.getKey())
            .findFirst()
            .orElse(0);
  }

  @Override
  public Changes changed(Span span, long after, long upTo, int keysMax) {
    int examined = 0;
    for (var entry : versions.entrySet()) {
      Key key = entry.getKey();
      if (span.contains(key) && owned.contains(key)) {
        if (examined++ == keysMax) {
          return new Changes(false, new Span(key, span.end()));
        }
        if (!entry.getValue().subMap(after, false, upTo, true).isEmpty()) {
          return new Changes(true, null);
        }
      }
    }
    return new Changes(false, null);
  }

  @Override
  public Version newest(Key key) {
    return at(key, Long.MAX_VALUE);
  }

  @Override
  public Page scan(Span span, long readAt, int limit, boolean reverse) {
    List<Row> rows = new ArrayList<>();
    long shown = 0;
    for (Key key : (reverse ? versions.descendingMap() : versions).keySet()) {
      Version version = at(key, readAt);
      if (!span.contains(key) || !owned.contains(key)) {
        continue;
      }
      if (rows.size() == limit) {
        Key last = rows.getLast().key();
        Span rest = reverse ? new Span(span.start(), last) : new Span(last.next(), span.end());
        return new Page(rows, shown, rest);
      }
      shown = Math.max(shown, version.timestamp());
      if (version.exists()) {
        rows.add(new Row(key, version));
      }
    }
    return new Page(rows, shown, null);
  }

  @Override
  public @Nullable Intent intent(Key key) {
    if (hidesIntents && !at(key, Long.MAX_VALUE).exists()) {
      return null;
    }
    Intent separate = intents.get(key);
    if (separate != null || !owned.contains(key)) {
      return separate;
    }
    if (asksForWriter && context.hasMutation(TxnMutation.BATCH_LOCKS_ITS_SPAN)) {
      return batches.intentBySpan(key);
    }
    Intent member = batches.intent(key);
    boolean missed =
        asksForWriter
            && context.hasMutation(TxnMutation.BATCH_LOCKS_ITS_FIRST_KEY)
            && member != null
            && !key.equals(member.batch());
    return missed ? null : member;
  }

  @Override
  public Stream<Intent> intents(Span span, boolean reverse) {
    Comparator<Intent> order = Comparator.comparing(Intent::key);
    return Stream.concat(intents.values().stream(), batches.intents())
        .filter(intent -> span.contains(intent.key()) && owned.contains(intent.key()))
        .sorted(reverse ? order.reversed() : order);
  }

  @Override
  public List<BatchHeader> batches() {
    return batches.all().stream().map(IntentBatch::header).toList();
  }

  @Override
  public @Nullable TxnOutcome ended(TxnId txn) {
    return context.hasMutation(TxnMutation.BATCH_AFTER_MARKER) ? null : ended.get(txn);
  }

  @Override
  public @Nullable TxnOutcome record(TxnRef txn) {
    return records.get(txn.id());
  }

  @Override
  public @Nullable RequestOutcome outcome(RequestId request) {
    return context.hasMutation(TxnMutation.FORGET_REQUEST) ? null : outcomes.get(request);
  }

  @Override
  public @Nullable TxnOutcome resolved(TxnId txn, Key key) {
    return context.hasMutation(TxnMutation.PREPARE_OF_RESOLVED_LAYS_INTENT)
        ? null
        : resolved.get(new OnKey(txn, key));
  }

  @Override
  public long deduplicationHorizonMillis() {
    return context.hasMutation(TxnMutation.EVALUATE_OLD_REQUESTS) ? 0 : forgottenBefore;
  }

  @Override
  public String toString() {
    return intents.values() + " " + batches + " " + records;
  }
}
