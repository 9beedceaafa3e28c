package io.halcyon.verify.workload;

import io.halcyon.checker.workloads.LedgerState;
import io.halcyon.checker.workloads.SubscriberCheck;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.verify.database.Ledger;
import java.util.List;

/// Writes to published tables and reads snapshots of their subscriber, for a [SubscriberCheck].
final class SubscriptionWorkload implements Workload {
  private static final int SNAPSHOTS_PERCENT = 40;

  private final TxnLog log;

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
        client -> OperationOutcome.of(() -> require(ledger(client).subscribe())));
  }

  @Override
  public OperationOutcome step(Client client) {
    return client.chance(SNAPSHOTS_PERCENT)
        ? log.tell(
            client, actions -> actions.add(SubscriberCheck.seen(ledger(client).subscriber())))
        : append(client);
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
          long head = ledger.publisher().head();
          if (head != finalHead) {
            finalPosition = ledger.position();
            finalHead = head;
          }
          require(ledger.hasApplied(finalPosition));
          LedgerState subscriber = ledger.subscriber();
          LedgerState publisher = ledger.publisher();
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
