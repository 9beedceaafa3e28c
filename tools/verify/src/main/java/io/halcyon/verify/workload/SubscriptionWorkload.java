package io.halcyon.verify.workload;

import io.halcyon.checker.workloads.LedgerState;
import io.halcyon.checker.workloads.SubscriberCheck;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.verify.database.Ledger;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// Writes to published tables and reads snapshots of their subscriber, for a [SubscriberCheck].
///
/// A forced erasure makes the slot lose its history. A new subscriber then takes over, and the old
/// one is read until the new one has copied the tables.
final class SubscriptionWorkload implements Workload {
  private static final int SNAPSHOTS_PERCENT = 40;

  /// The share of snapshots that first replace a subscriber whose slot is lost.
  private static final int SLOT_CHECKS_PERCENT = 10;

  /// How far the newest subscriber has come.
  private enum Stage {
    NEW,
    SUBSCRIBED,
    /// Its slot is lost, or it is unknown whether its subscription was created.
    ABANDONED
  }

  private final TxnLog log;
  private final ReentrantLock setUpLock = new ReentrantLock();
  private int newest = 1; // guarded by setUpLock
  private Stage stage = Stage.NEW; // guarded by setUpLock

  // The number of the subscriber that is read; 0 before the first is ready.
  private volatile int current;

  // The closing client's goal: the publisher's last transaction, and a position after it.
  private volatile long finalHead = -1;
  private volatile String finalPosition = "";

  SubscriptionWorkload(WorkloadContext context) {
    log = new TxnLog(context.operationsMax());
  }

  /// The first transaction gives the initial copy rows.
  @Override
  public List<Step> opening() {
    return List.of(
        client -> OperationOutcome.of(ledger(client)::create),
        this::append,
        client -> OperationOutcome.of(() -> require(keepSubscribed(ledger(client)))));
  }

  /// Returns whether the subscriber that is read is known to follow the publisher.
  private boolean keepSubscribed(Ledger ledger) {
    if (!setUpLock.tryLock()) {
      return false;
    }
    try {
      if (stage == Stage.SUBSCRIBED && ledger.subscriber(newest).hasLostSlot()) {
        stage = Stage.ABANDONED;
      }
      if (stage == Stage.ABANDONED) {
        ledger.subscriber(newest).unsubscribe();
        newest++;
        stage = Stage.NEW;
      }
      if (stage == Stage.NEW) {
        ledger.subscriber(newest).create();
        stage = Stage.ABANDONED;
        ledger.subscriber(newest).subscribe();
        stage = Stage.SUBSCRIBED;
      }
      if (current != newest && ledger.subscriber(newest).isReady()) {
        current = newest;
      }
      return current == newest;
    } finally {
      setUpLock.unlock();
    }
  }

  @Override
  public OperationOutcome step(Client client) {
    return client.chance(SNAPSHOTS_PERCENT) ? snapshot(client) : append(client);
  }

  private OperationOutcome snapshot(Client client) {
    Ledger ledger = ledger(client);
    return log.tell(
        client,
        actions -> {
          if (client.chance(SLOT_CHECKS_PERCENT)) {
            var _ = keepSubscribed(ledger);
          }
          actions.add(SubscriberCheck.seen(ledger.subscriber(current).state()));
        });
  }

  private OperationOutcome append(Client client) {
    return log.write(
        client,
        SubscriberCheck.attempted(),
        writer -> List.of(SubscriberCheck.committed(ledger(writer).append())));
  }

  @Override
  public List<Step> closing() {
    return List.of(this::compare);
  }

  /// An ambiguous transaction may still commit, so the comparison counts only if the publisher has
  /// not changed from before the position was taken until after the subscriber was read.
  private OperationOutcome compare(Client client) {
    Ledger ledger = ledger(client);
    return log.tell(
        client,
        actions -> {
          require(keepSubscribed(ledger));
          long head = ledger.state().head();
          if (head != finalHead) {
            finalPosition = ledger.position();
            finalHead = head;
          }
          require(ledger.subscriber(current).hasApplied(finalPosition));
          LedgerState subscriber = ledger.subscriber(current).state();
          LedgerState publisher = ledger.state();
          require(publisher.head() == head);
          actions.addAll(SubscriberCheck.drained(subscriber, publisher));
        });
  }

  /// Fails the step, which the runner then repeats.
  private static void require(boolean caughtUp) {
    if (!caughtUp) {
      throw new HalcyonException(new Failure.Unavailable("the subscriber has not caught up"));
    }
  }

  private static Ledger ledger(Client client) {
    return client.session().tables().ledger();
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
