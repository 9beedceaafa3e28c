package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The waiting calls, grouped by wait reason. Each call is in one queue, in arrival order.
final class WaitQueue {
  private final Map<Key, List<Call>> forKey = new LinkedHashMap<>();
  private final Map<RequestId, List<Call>> forDecision = new LinkedHashMap<>();
  private final Map<RequestId, List<Call>> forOutcome = new LinkedHashMap<>();
  private final Map<Key, List<Call>> forLock = new LinkedHashMap<>();
  private final Set<Call> forPrefetch = new LinkedHashSet<>();
  private List<Call> forBound = new ArrayList<>();

  void park(Call call, WaitReason wait) {
    switch (wait) {
      case WaitReason.Settled _ -> {}
      case WaitReason.ForKey w -> add(forKey, w.key(), call);
      case WaitReason.ForDecision w -> add(forDecision, w.request(), call);
      case WaitReason.ForOutcome w -> add(forOutcome, w.request(), call);
      case WaitReason.ForLock w -> add(forLock, w.key(), call);
      case WaitReason.ForPrefetch _ -> forPrefetch.add(call);
      case WaitReason.ForBound _ -> forBound.add(call);
    }
  }

  private static <K> void add(Map<K, List<Call>> waiting, K on, Call call) {
    waiting.computeIfAbsent(on, _ -> new ArrayList<>()).add(call);
  }

  /// Removes and returns the calls that wait for a key's in-flight changes.
  List<Call> takeKeyWaiters(Key key) {
    return take(forKey, key);
  }

  /// Removes and returns the calls that wait for a request's decision, whether or not it was in
  /// flight.
  List<Call> takeDecisionWaiters(RequestId request) {
    List<Call> all = new ArrayList<>(take(forDecision, request));
    all.addAll(take(forOutcome, request));
    return all;
  }

  /// Removes and returns the calls that wait for a key's lock.
  List<Call> takeLockWaiters(Key key) {
    return take(forLock, key);
  }

  /// Removes and returns the calls that wait for the lock or the changes of a key in a span.
  List<Call> takeWaitersIn(Span span) {
    List<Call> taken = new ArrayList<>();
    for (Map<Key, List<Call>> waiting : List.of(forKey, forLock)) {
      Lists.filter(waiting.keySet(), span::contains)
          .forEach(key -> taken.addAll(take(waiting, key)));
    }
    return taken;
  }

  /// Removes a call whose prefetch has completed; returns false if it was withdrawn meanwhile.
  boolean takePrefetchWaiter(Call call) {
    return forPrefetch.remove(call);
  }

  List<Call> takeBoundWaiters() {
    List<Call> all = forBound;
    forBound = new ArrayList<>();
    return all;
  }

  /// Removes and returns the matching calls that wait for one of the keys (its lock or its
  /// changes), for the bound, or for a prefetch.
  List<Call> withdraw(Collection<Key> keys, Predicate<Call> which) {
    List<Call> taken = new ArrayList<>();
    Predicate<Call> taking = call -> which.test(call) && taken.add(call);
    for (Key key : keys) {
      remove(forLock, key, taking);
      remove(forKey, key, taking);
    }
    forBound.removeIf(taking);
    forPrefetch.removeIf(taking);
    return taken;
  }

  private static void remove(Map<Key, List<Call>> waiting, Key key, Predicate<Call> which) {
    List<Call> calls = waiting.get(key);
    if (calls != null && calls.removeIf(which) && calls.isEmpty()) {
      waiting.remove(key);
    }
  }

  /// Removes and returns the calls that have waited for a lock since before `beforeMillis`.
  List<Call> takeLockWaitersSince(long beforeMillis) {
    return takeOlder(forLock, beforeMillis);
  }

  /// Removes and returns all calls that wait for an outcome.
  List<Call> takeOutcomeWaiters() {
    return takeOlder(forOutcome, Long.MAX_VALUE);
  }

  private static <K> List<Call> take(Map<K, List<Call>> waiting, K on) {
    List<Call> taken = waiting.remove(on);
    return taken == null ? List.of() : taken;
  }

  private static <K> List<Call> takeOlder(Map<K, List<Call>> waiting, long beforeMillis) {
    List<Call> taken = new ArrayList<>();
    Collection<List<Call>> lists = waiting.values();
    for (List<Call> calls : lists) {
      calls.removeIf(call -> call.sinceMillis < beforeMillis && taken.add(call));
    }
    lists.removeIf(List::isEmpty);
    return taken;
  }

  /// Returns whether no waiting call needs ticks.
  boolean isEmpty() {
    return forBound.isEmpty()
        && forKey.isEmpty()
        && forDecision.isEmpty()
        && forOutcome.isEmpty()
        && forLock.isEmpty();
  }

  /// Returns whether a call waits for in-flight changes to be applied.
  ///
  /// @param heldUp whether a key's lock is released only after in-flight changes are applied
  boolean awaitsProposal(Predicate<Key> heldUp) {
    return !forKey.isEmpty() || !forDecision.isEmpty() || Lists.any(forLock.keySet(), heldUp);
  }
}
