package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Locks with fencing tokens, each of which guards a counter.
///
/// - No token is granted twice, and a grant's token is above those granted before it began.
/// - No write is accepted that began after its lease was revoked, or a greater token was granted.
/// - In the order of the counter's values, which is that of the writes, tokens never decrease.
public record FencingCheck() implements WorkloadCheck {
  private static final String GRANTED = "granted ";
  private static final String REVOKED = "revoked ";
  private static final String ACCEPTED = "accepted ";
  private static final String REFUSED = "refused ";
  private static final String COUNTER = "counter ";

  private record Event(long token, Transaction transaction) {}

  /// Returns the action that records a grant.
  public static Action granted(String lock, long token) {
    return new Action.Write(GRANTED + lock, token);
  }

  /// Returns the action that records the revocation of a holder's lease.
  public static Action revoked(String lock, long token) {
    return new Action.Write(REVOKED + lock, token);
  }

  /// Returns the actions that record a write that set the lock's counter to `position`.
  public static List<Action> accepted(String lock, long token, long position) {
    return List.of(
        new Action.Write(ACCEPTED + lock, token), new Action.Write(COUNTER + lock, position));
  }

  /// Returns the action that records a refused write.
  public static Action refused(String lock, long token) {
    return new Action.Write(REFUSED + lock, token);
  }

  @Override
  public WorkloadVerdict check(TransactionHistory history) {
    ViolationCollector violations = new ViolationCollector("fencing");
    Map<String, List<Event>> events = new TreeMap<>();
    Set<String> locks = new TreeSet<>();
    for (Transaction transaction : history.transactions()) {
      if (transaction.outcome() == ClientOutcome.COMMITTED
          && !transaction.actions().isEmpty()
          && transaction.actions().getFirst() instanceof Action.Write(String key, long token)) {
        int space = key.indexOf(' ');
        events.computeIfAbsent(key, _ -> new ArrayList<>()).add(new Event(token, transaction));
        locks.add(key.substring(space + 1));
        violations.count(key.substring(0, Math.max(0, space)));
      }
    }
    for (String lock : locks) {
      NavigableMap<Long, Transaction> superseding =
          checkGrants(events.getOrDefault(GRANTED + lock, List.of()), violations);
      List<Event> writes = events.getOrDefault(ACCEPTED + lock, List.of());
      checkWrites(writes, superseding, events.getOrDefault(REVOKED + lock, List.of()), violations);
      checkOrder(writes, violations);
    }
    return violations.verdict();
  }

  /// Returns for each token the first completed grant of that token or a greater one.
  private static NavigableMap<Long, Transaction> checkGrants(
      List<Event> grants, ViolationCollector violations) {
    NavigableMap<Long, Transaction> first = new TreeMap<>();
    Transaction earliest = null;
    for (Event grant :
        grants.stream().sorted(Comparator.comparingLong(Event::token).reversed()).toList()) {
      Transaction own = grant.transaction();
      if (earliest != null && (first.containsKey(grant.token()) || earliest.precedes(own))) {
        violations.add(
            "%s was granted token %d, which is not new".formatted(own.name(), grant.token()),
            earliest,
            own);
      }
      earliest = earliest == null ? own : earlier(earliest, own);
      first.put(grant.token(), earliest);
    }
    return first;
  }

  private static void checkWrites(
      List<Event> writes,
      NavigableMap<Long, Transaction> grants,
      List<Event> revocations,
      ViolationCollector violations) {
    Map<Long, Transaction> revoked = new HashMap<>();
    revocations.forEach(
        each -> revoked.merge(each.token(), each.transaction(), FencingCheck::earlier));
    for (Event write : writes) {
      Map.Entry<Long, Transaction> successor = grants.higherEntry(write.token());
      Transaction end = revoked.get(write.token());
      if (successor != null) {
        end = end == null ? successor.getValue() : earlier(end, successor.getValue());
      }
      if (end != null && end.precedes(write.transaction())) {
        violations.add(
            "%s wrote under token %d, which was stale since %s"
                .formatted(write.transaction().name(), write.token(), end.name()),
            end,
            write.transaction());
      }
    }
  }

  private static void checkOrder(List<Event> writes, ViolationCollector violations) {
    List<Event> ordered =
        writes.stream().sorted(Comparator.comparingLong(FencingCheck::position)).toList();
    for (int i = 1; i < ordered.size(); i++) {
      Event before = ordered.get(i - 1);
      Event after = ordered.get(i);
      if (after.token() < before.token() || position(after) == position(before)) {
        violations.add(
            "%s set the counter to %d under token %d, after %d under token %d"
                .formatted(
                    after.transaction().name(),
                    position(after),
                    after.token(),
                    position(before),
                    before.token()),
            before.transaction(),
            after.transaction());
      }
    }
  }

  private static long position(Event write) {
    if (write.transaction().actions().getLast() instanceof Action.Write counter
        && counter.key().startsWith(COUNTER)) {
      return counter.value();
    }
    throw new IllegalArgumentException(write.transaction().name() + " lacks the counter's value");
  }

  private static Transaction earlier(Transaction a, Transaction b) {
    return a.completedNanos() <= b.completedNanos() ? a : b;
  }
}
