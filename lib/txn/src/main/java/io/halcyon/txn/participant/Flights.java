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

/// What has been proposed and is not known to be applied: the writes that a read at or above them
/// must wait for (C1), and the decisions that must not be made twice.
final class Flights {
  /// What happens when a proposal lands.
  interface Landing {
    void landed(Turn turn, boolean applied);

    /// Returns one that answers the call if the changes were applied, and drops it if not.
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

  /// A proposal under way.
  ///
  /// @param at the timestamp of what is new in it; `Long.MAX_VALUE` if nothing is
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
  /// @param touched the keys that wait for it
  /// @param at the timestamp from which on a read depends on it; also what the clock must reach
  /// @param decision the request that it decides, if any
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

  /// Treats a commit as in flight while it is validated, so that its timestamp stays valid:
  /// readers, writers and other decisions wait, and nothing at or above `at` is closed.
  ///
  /// @return the number by which it lands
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

  /// Takes a landed proposal out; null if it is not known (reported twice).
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

  /// Takes note that what is in flight on a key turns an intent into this version.
  void resolves(Key key, Version version) {
    resolving.put(key, version);
  }

  /// Returns the newest version of a key if it is still an intent, in flight to being resolved. It
  /// is committed whatever becomes of that flight.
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

  /// Returns whether these changes put something new at a timestamp. Resolving does not: an intent
  /// was there before.
  private static boolean lays(List<Change> changes) {
    return Lists.any(
        changes,
        change -> change instanceof Change.PutIntent || change instanceof Change.RememberRequest);
  }

  /// Returns the least timestamp of what is new in flight; `Long.MAX_VALUE` if there is nothing.
  long least() {
    long least = Long.MAX_VALUE;
    for (Flight flight : flights.values()) {
      least = Math.min(least, flight.at());
    }
    return least;
  }
}
