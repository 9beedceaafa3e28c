package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks the proposals that are not yet known to be applied. Reads at or above their writes must
/// wait for them (C1), and their commit or abort decisions must not be made twice.
final class Flights {
  /// A callback that runs when a proposal is applied or rejected.
  interface Landing {
    void landed(Turn turn, boolean applied);

    /// Returns a callback that responds to the call if the changes were applied, and drops the call
    /// otherwise.
    static Landing answering(Call call, Response response, long shown) {
      return (turn, applied) -> {
        if (applied) {
          turn.reply(call, response, shown);
        } else {
          turn.drop(call);
        }
      };
    }
  }

  /// A proposal in flight.
  ///
  /// @param at the timestamp of its new intents or commit; `Long.MAX_VALUE` if it has neither
  record Flight(List<Key> keys, long at, @Nullable RequestId decision, Landing landing) {
    Flight {
      keys = List.copyOf(keys);
    }
  }

  private final Map<Long, Flight> flights = new HashMap<>();
  private final NavigableMap<Key, Long> keys = new TreeMap<>();
  private final Set<RequestId> decisions = new HashSet<>();
  private final Map<Key, Version> resolving = new HashMap<>();
  private long proposals;

  /// Proposes changes.
  ///
  /// @param touched the keys on which other calls must wait for the proposal
  /// @param at the lowest read timestamp that depends on the proposal; the HLC must reach it too
  /// @param decision the request that the proposal decides, if any
  void propose(
      Turn turn,
      List<Change> changes,
      Collection<Key> touched,
      long at,
      @Nullable RequestId decision,
      Landing landing) {
    add(
        new Flight(
            new ArrayList<>(touched), lays(changes) ? at : Long.MAX_VALUE, decision, landing),
        at);
    turn.add(new Effect.Propose(proposals, changes, at));
  }

  /// Proposes a new version that belongs to no request.
  void proposeVersion(Turn turn, Change.PutVersion version) {
    add(new Flight(List.of(version.key()), version.at(), null, (_, _) -> {}), version.at());
    turn.add(new Effect.Propose(proposals, List.of(version), version.at()));
  }

  /// Treats a commit as in flight during its validation, so that its timestamp stays valid.
  /// Readers, writers and other decisions wait, and no timestamp at or above `at` is closed.
  ///
  /// @return the proposal number with which to complete the reservation
  long reserve(List<Key> written, long at, RequestId decision) {
    add(new Flight(written, at, decision, (_, _) -> {}), at);
    return proposals;
  }

  private void add(Flight flight, long readsFrom) {
    proposals++;
    flights.put(proposals, flight);
    flight.keys().forEach(key -> keys.put(key, readsFrom));
    if (flight.decision() != null) {
      decisions.add(flight.decision());
    }
  }

  /// Lets reads pass the resolution in flight on these keys. They must use a snapshot.
  void admitReads(List<Key> resolved) {
    resolved.forEach(key -> keys.put(key, Long.MAX_VALUE));
  }

  /// Removes a completed proposal and returns it; null if it is unknown (reported twice).
  @Nullable Flight land(long proposal) {
    Flight landed = flights.remove(proposal);
    if (landed != null) {
      landed.keys().forEach(keys::remove);
      landed.keys().forEach(resolving::remove);
      RequestId decision = landed.decision();
      if (decision != null) {
        decisions.remove(decision);
      }
    }
    return landed;
  }

  /// Records that the proposal in flight on a key resolves an intent into this version.
  void resolves(Key key, Version version) {
    resolving.put(key, version);
  }

  /// Returns a key's newest version if it is an intent whose resolution is in flight. The version
  /// is committed whether or not that proposal is applied.
  @Nullable Version resolving(Key key) {
    return resolving.get(key);
  }

  boolean busy(Key key) {
    return keys.containsKey(key);
  }

  boolean deciding(RequestId request) {
    return decisions.contains(request);
  }

  /// Returns a key of `span` with changes in flight that a read at `readAt` depends on.
  @Nullable Key busy(Span span, long readAt) {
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
  private static boolean lays(List<Change> changes) {
    return Lists.any(
        changes,
        change -> change instanceof Change.PutIntent || change instanceof Change.RememberRequest);
  }

  /// Returns the lowest timestamp of a new write in flight; `Long.MAX_VALUE` if there is none.
  long least() {
    long least = Long.MAX_VALUE;
    for (Flight flight : flights.values()) {
      least = Math.min(least, flight.at());
    }
    return least;
  }
}
