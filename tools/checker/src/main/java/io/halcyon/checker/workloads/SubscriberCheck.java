package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.Transaction;
import io.halcyon.checker.transactions.TransactionHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// A subscriber of a ledger (see [LedgerState]).
///
/// - Every snapshot of the subscriber is a state that the publisher had by then.
/// - No snapshot is older than one that was complete before it began.
/// - Once the subscriber has caught up, both are equal and have every acknowledged transaction.
public record SubscriberCheck() implements WorkloadCheck {
  private static final String ATTEMPT = "attempt";
  private static final String NUMBER = "number";
  private static final String SUBSCRIBER = "subscriber";
  private static final String PUBLISHER = "publisher";

  private record Snapshot(LedgerState state, Transaction read) {}

  /// Returns the action that records a write to the publisher, before it is sent.
  public static Action attempted() {
    return new Action.Write(ATTEMPT, 1);
  }

  /// Returns the action that records the number of an acknowledged transaction.
  public static Action committed(long number) {
    return new Action.Write(NUMBER, number);
  }

  /// Returns the action that records a snapshot of the subscriber.
  public static Action seen(LedgerState subscriber) {
    return new Action.ReadList(SUBSCRIBER, subscriber.encode());
  }

  /// Returns the actions that record both sides, once the subscriber reports that it has caught up.
  public static List<Action> drained(LedgerState subscriber, LedgerState publisher) {
    return List.of(seen(subscriber), new Action.ReadList(PUBLISHER, publisher.encode()));
  }

  @Override
  public WorkloadVerdict check(TransactionHistory history) {
    ViolationCollector violations = new ViolationCollector("subscription");
    List<Snapshot> snapshots = new ArrayList<>();
    List<Snapshot> published = new ArrayList<>();
    List<Long> attempts = new ArrayList<>();
    long acknowledged = 0;
    for (Transaction each : history.transactions()) {
      boolean committed = each.outcome() == ClientOutcome.COMMITTED;
      for (Action action : each.actions()) {
        if (action.equals(attempted()) && each.outcome() != ClientOutcome.ABORTED) {
          attempts.add(each.invokedNanos());
        } else if (committed && action instanceof Action.Write write) {
          acknowledged = Math.max(acknowledged, write.value());
        } else if (committed && action instanceof Action.ReadList read) {
          (read.key().equals(PUBLISHER) ? published : snapshots)
              .add(new Snapshot(LedgerState.decode(read.elements()), each));
        }
      }
    }
    attempts.sort(null);
    snapshots.forEach(each -> checkState(each, attempts, violations));
    checkOrder(snapshots, violations);
    for (Snapshot each : published) {
      checkEnd(each, acknowledged, violations);
    }
    violations.figure("transactions", acknowledged);
    violations.figure("snapshots", snapshots.size());
    return violations.verdict();
  }

  /// @param attempts the start times of the writes that may have committed, in ascending order
  private static void checkState(
      Snapshot snapshot, List<Long> attempts, ViolationCollector violations) {
    LedgerState state = snapshot.state();
    String problem;
    if (state.entries() > state.distinct()) {
      problem = "a transaction was applied twice";
    } else if (state.distinct() < state.last()) {
      problem = "a transaction was lost";
    } else if (!state.equals(LedgerState.after(state.head()))) {
      problem = "a transaction was applied in part";
    } else if (state.head() > attempts.size()
        || (state.head() > 0
            && attempts.get((int) state.head() - 1) > snapshot.read().completedNanos())) {
      problem = "the publisher has not committed that many transactions";
    } else {
      return;
    }
    violations.add(
        "%s: %s saw %s".formatted(problem, snapshot.read().name(), state), snapshot.read());
  }

  private static void checkOrder(List<Snapshot> snapshots, ViolationCollector violations) {
    // By completion time, the snapshots that were newer than all before them.
    NavigableMap<Long, Snapshot> newest = new TreeMap<>();
    snapshots.sort(Comparator.comparingLong(each -> each.read().completedNanos()));
    for (Snapshot each : snapshots) {
      var before = newest.lowerEntry(each.read().invokedNanos());
      if (before != null && before.getValue().state().head() > each.state().head()) {
        violations.add(
            "the subscriber went back from transaction %d to %d"
                .formatted(before.getValue().state().head(), each.state().head()),
            before.getValue().read(),
            each.read());
      }
      if (newest.isEmpty() || newest.lastEntry().getValue().state().head() < each.state().head()) {
        newest.put(each.read().completedNanos(), each);
      }
    }
  }

  private static void checkEnd(
      Snapshot publisher, long acknowledged, ViolationCollector violations) {
    Transaction read = publisher.read();
    if (!read.actions().contains(seen(publisher.state()))) {
      violations.add(
          "the subscriber has caught up, but differs from the publisher's " + publisher.state(),
          read);
    } else if (publisher.state().head() < acknowledged) {
      violations.add(
          "the acknowledged transaction %d is missing on both sides".formatted(acknowledged), read);
    }
  }
}
