package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The records that were read for one call outside the step. The call holds them, so it makes
/// progress even if the store's caches evict them. An applied change invalidates the records that
/// it touches, even while they are still being read.
final class Prefetched {
  /// Values beyond this total size are read again within the step.
  private static final long VALUE_BYTES_MAX = 16 << 20;

  /// The transaction record of an attempt, and the outcome of its request.
  ///
  /// @param ended the attempt's marker, which is read only for a batched prepare
  record Decision(
      TxnRef txn,
      @Nullable TxnOutcome record,
      @Nullable RequestOutcome outcome,
      @Nullable TxnOutcome ended) {}

  private record Fetched(Map<Key, KeyRecords> keys, @Nullable Decision decision) {}

  /// Finds the prefetches that a completed proposal invalidates.
  static final class Registry {
    private final Map<Key, Set<Prefetched>> byKey = new HashMap<>();
    private final Map<RequestId, Set<Prefetched>> byRequest = new HashMap<>();

    private final Set<Prefetched> all = new HashSet<>();
    // Those of batched prepares, whose many keys are searched instead of being in `byKey`.
    private final Set<Prefetched> sorted = new HashSet<>();

    /// Invalidates the records of all keys in the span of a resolved batch.
    void invalidate(Span span) {
      for (Prefetched stale : all) {
        stale.requestKeys.stream().filter(span::contains).forEach(stale::invalidate);
      }
    }

    void invalidate(InFlightProposals.Proposal proposal) {
      if (all.isEmpty()) {
        return;
      }
      for (Prefetched stale : sorted) {
        proposal.keys().stream().filter(stale::searchFinds).forEach(stale::invalidate);
      }
      for (Key key : proposal.keys()) {
        byKey.getOrDefault(key, Set.of()).forEach(stale -> stale.invalidate(key));
      }
      proposal.decisions().forEach(this::invalidateDecision);
    }

    void invalidateDecision(@Nullable RequestId request) {
      for (Prefetched stale : byRequest.getOrDefault(request, Set.of())) {
        stale.decision = null;
        stale.decisionChanged = true;
      }
    }
  }

  private final Registry registry;
  private final Request request;
  private final List<Key> requestKeys;
  private final @Nullable TxnRef txn;
  private final Map<Key, KeyRecords> keys = new HashMap<>();
  private @Nullable Decision decision;
  // The keys that have changed since the last fetch began.
  private final Set<Key> changedKeys = new HashSet<>();
  private boolean decisionChanged;

  Prefetched(Registry registry, Request request) {
    this.registry = registry;
    this.request = request;
    this.requestKeys = RequestKeys.keysOf(request);
    this.txn = RequestKeys.decisionOf(request);
    registry.all.add(this);
    if (request instanceof Request.Prepare prepare && prepare.batched() && !requestKeys.isEmpty()) {
      registry.sorted.add(this);
    } else {
      requestKeys.forEach(key -> register(registry.byKey, key));
    }
    if (txn != null) {
      register(registry.byRequest, txn.id().request());
    }
  }

  void close() {
    registry.all.remove(this);
    if (!registry.sorted.remove(this)) {
      requestKeys.forEach(key -> unregister(registry.byKey, key));
    }
    if (txn != null) {
      unregister(registry.byRequest, txn.id().request());
    }
  }

  private boolean searchFinds(Key key) {
    return key.compareTo(requestKeys.getFirst()) >= 0
        && key.compareTo(requestKeys.getLast()) <= 0
        && Collections.binarySearch(requestKeys, key) >= 0;
  }

  private void invalidate(Key key) {
    keys.remove(key);
    changedKeys.add(key);
  }

  private <K> void register(Map<K, Set<Prefetched>> watchers, K name) {
    watchers.computeIfAbsent(name, _ -> HashSet.newHashSet(1)).add(this);
  }

  private <K> void unregister(Map<K, Set<Prefetched>> watchers, K name) {
    watchers.computeIfPresent(name, (_, all) -> all.remove(this) && all.isEmpty() ? null : all);
  }

  @Nullable KeyRecords of(Key key) {
    return keys.get(key);
  }

  @Nullable Decision decision() {
    return decision;
  }

  boolean isComplete() {
    return (txn == null || decision != null) && keys.keySet().containsAll(requestKeys);
  }

  /// Reads the missing records.
  ///
  /// @param after a timestamp below every timestamp at which the call may write, and not above one
  ///   at which it locks
  void fetch(
      ParticipantStep step, IntentIndex intents, long after, Consumer<ParticipantStep> then) {
    List<Write> writes = RequestKeys.writesOf(request);
    boolean reads = !(request instanceof Request.Apply apply) || apply.operation().readsValues();
    List<KeyRecords.Lookup> missing = new ArrayList<>();
    for (int i = 0; i < requestKeys.size(); i++) {
      Key key = requestKeys.get(i);
      if (!keys.containsKey(key)) {
        long basis = writes.isEmpty() ? Write.BLIND : writes.get(i).basis();
        long from = basis == Write.BLIND ? after : Math.min(after, basis);
        boolean value = writes.isEmpty() ? reads : writes.get(i).kind() != Write.Kind.PUT;
        missing.add(new KeyRecords.Lookup(key, intents.mayHold(key), from, value));
      }
    }
    changedKeys.clear();
    decisionChanged = false;
    AsyncRead.start(
        step,
        state -> read(state, missing),
        (later, fetched) -> {
          keys.putAll(fetched.keys());
          changedKeys.forEach(keys::remove);
          decision = decisionChanged ? null : fetched.decision();
          then.accept(later);
        });
  }

  private Fetched read(ShardState state, List<KeyRecords.Lookup> missing) {
    Map<Key, KeyRecords> found = HashMap.newHashMap(missing.size());
    long bytes = 0;
    for (KeyRecords.Lookup wanted : missing) {
      KeyRecords records = KeyRecords.read(state, request, wanted, bytes < VALUE_BYTES_MAX);
      bytes += records.valueBytes();
      found.put(wanted.key(), records);
    }
    boolean batched = request instanceof Request.Prepare prepare && prepare.batched();
    return new Fetched(
        found,
        txn == null
            ? null
            : new Decision(
                txn,
                state.record(txn),
                state.outcome(txn.id().request()),
                batched ? state.ended(txn.id()) : null));
  }
}
