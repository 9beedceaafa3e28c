package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.IntentBatch;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks the proposals that are not yet known to be applied. Reads at or above their writes must
/// wait for them (C1), and their commit or abort decisions must not be made twice.
final class InFlightProposals {
  /// A callback that runs when a proposal is applied or rejected.
  interface CompletionCallback {
    void onCompleted(ParticipantStep step, boolean applied);

    /// Returns a callback that responds to the call if the changes were applied, and drops the call
    /// otherwise.
    static CompletionCallback responding(Call call, Response response, long shown) {
      return (step, applied) -> {
        if (applied) {
          step.reply(call, response, shown);
        } else {
          step.drop(call);
        }
      };
    }
  }

  /// A proposal in flight.
  ///
  /// @param at the timestamp of its new intents or commit; `Long.MAX_VALUE` if it has neither
  /// @param decisions the requests that it decides
  record Proposal(List<Key> keys, long at, List<RequestId> decisions, CompletionCallback callback) {
    Proposal {
      keys = List.copyOf(keys);
    }
  }

  /// The keys of a batched prepare.
  private record SortedKeys(TxnRef txn, long at, List<Key> keys) {
    /// Returns the first key at or above `start`, or null.
    @Nullable Key ceiling(Key start) {
      if (keys.getLast().compareTo(start) < 0) {
        return null;
      }
      int found = keys.getFirst().compareTo(start) >= 0 ? 0 : Collections.binarySearch(keys, start);
      return keys.get(found < 0 ? -found - 1 : found);
    }
  }

  private final Map<Long, Proposal> byNumber = new HashMap<>();
  private final NavigableMap<Key, Long> keys = new TreeMap<>();
  private final Set<RequestId> decisions = new HashSet<>();
  private final Map<Key, Version> resolving = new HashMap<>();
  // The keys of these proposals are not in `keys`.
  private final Map<Long, SortedKeys> batched = new LinkedHashMap<>();
  private long proposals;

  /// Proposes changes.
  ///
  /// @param touched the keys on which other calls must wait for the proposal
  /// @param at the lowest read timestamp that depends on the proposal; the HLC must reach it too
  /// @param decision the request that the proposal decides, if any
  void propose(
      ParticipantStep step,
      List<Change> changes,
      Collection<Key> touched,
      long at,
      @Nullable RequestId decision,
      CompletionCallback callback) {
    add(
        new Proposal(
            new ArrayList<>(touched),
            addsWrites(changes) ? at : Long.MAX_VALUE,
            decision == null ? List.of() : List.of(decision),
            callback),
        at);
    step.add(new Effect.Propose(proposals, changes, at));
  }

  /// Proposes the batches of one prepare.
  ///
  /// @param sorted all their keys, in ascending order
  void proposeBatches(
      ParticipantStep step,
      List<IntentBatch> batches,
      List<Key> sorted,
      CompletionCallback callback) {
    IntentBatch first = batches.getFirst();
    long at = first.preparedAt();
    proposals++;
    byNumber.put(proposals, new Proposal(sorted, at, List.of(), callback));
    batched.put(proposals, new SortedKeys(first.txn(), at, sorted));
    step.add(new Effect.Propose(proposals, Lists.map(batches, Change.PutBatch::new), at));
  }

  /// Proposes a new version that belongs to no request.
  void proposeVersion(ParticipantStep step, Change.PutVersion version) {
    add(new Proposal(List.of(version.key()), version.at(), List.of(), (_, _) -> {}), version.at());
    step.add(new Effect.Propose(proposals, List.of(version), version.at()));
  }

  /// Treats a commit as in flight during its validation, so that its timestamp stays valid.
  /// Readers, writers and other decisions wait, and no timestamp at or above `at` is closed.
  ///
  /// @return the proposal number with which to complete the reservation
  long reserve(List<Key> written, long at, RequestId decision) {
    add(new Proposal(written, at, List.of(decision), (_, _) -> {}), at);
    return proposals;
  }

  /// Treats an evaluated request as in flight. The same step must propose it with {@link
  /// #proposeHeld}.
  void hold(List<Write> writes, long at, RequestId decision) {
    writes.forEach(write -> keys.putIfAbsent(write.key(), at));
    decisions.add(decision);
  }

  /// Proposes the changes of requests that {@link #hold} has registered.
  ///
  /// @param latest the greatest of their timestamps
  void proposeHeld(ParticipantStep step, Proposal proposal, List<Change> changes, long latest) {
    proposals++;
    byNumber.put(proposals, proposal);
    step.add(new Effect.Propose(proposals, changes, latest));
  }

  private void add(Proposal proposal, long readsFrom) {
    proposals++;
    byNumber.put(proposals, proposal);
    proposal.keys().forEach(key -> keys.put(key, readsFrom));
    decisions.addAll(proposal.decisions());
  }

  /// Removes a completed proposal and returns it; null if it is unknown (reported twice).
  @Nullable Proposal complete(long proposal) {
    Proposal completed = byNumber.remove(proposal);
    if (completed != null && batched.remove(proposal) == null) {
      completed.keys().forEach(keys::remove);
      completed.keys().forEach(resolving::remove);
      completed.decisions().forEach(decisions::remove);
    }
    return completed;
  }

  /// Records that the proposal in flight on a key resolves an intent into this version.
  void markResolving(Key key, Version version) {
    resolving.put(key, version);
  }

  /// Returns a key's newest version if it is an intent whose resolution is in flight. The version
  /// is committed whether or not that proposal is applied.
  @Nullable Version resolving(Key key) {
    return resolving.get(key);
  }

  boolean isBusy(Key key) {
    return keys.containsKey(key) || batchOwner(key) != null;
  }

  /// Returns the attempt whose batch in flight has this key, or null.
  @Nullable TxnRef batchOwner(Key key) {
    if (!batched.isEmpty()) {
      for (SortedKeys batch : batched.values()) {
        if (key.equals(batch.ceiling(key))) {
          return batch.txn();
        }
      }
    }
    return null;
  }

  boolean isDeciding(RequestId request) {
    return decisions.contains(request);
  }

  /// Returns a key of `span` with changes in flight that a read at `readAt` depends on.
  @Nullable Key firstBusyKey(Span span, long readAt) {
    if (!batched.isEmpty()) {
      for (SortedKeys batch : batched.values()) {
        Key first = batch.at() <= readAt ? batch.ceiling(span.start()) : null;
        if (first != null && span.contains(first)) {
          return first;
        }
      }
    }
    if (span.isPoint()) {
      Long at = keys.get(span.start());
      return at != null && at <= readAt ? span.start() : null;
    }
    Key end = span.end();
    NavigableMap<Key, Long> inside =
        end == null
            ? keys.tailMap(span.start(), true)
            : keys.subMap(span.start(), true, end, false);
    for (Map.Entry<Key, Long> entry : inside.entrySet()) {
      if (entry.getValue() <= readAt) {
        return entry.getKey();
      }
    }
    return null;
  }

  /// Returns whether the changes add an intent or a commit at a timestamp. Resolution does not,
  /// because the intent existed before.
  private static boolean addsWrites(List<Change> changes) {
    return Lists.any(
        changes,
        change -> change instanceof Change.PutIntent || change instanceof Change.RememberRequest);
  }

  /// Returns the lowest timestamp of a new write in flight; `Long.MAX_VALUE` if there is none.
  long minTimestamp() {
    long least = Long.MAX_VALUE;
    for (Proposal proposal : byNumber.values()) {
      least = Math.min(least, proposal.at());
    }
    return least;
  }
}
