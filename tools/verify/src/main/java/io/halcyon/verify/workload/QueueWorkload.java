package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/// A table used as a queue: clients put elements in, and take them out with `FOR UPDATE SKIP
/// LOCKED`. Each is taken once.
final class QueueWorkload implements Workload {
  static final String QUEUE = "queue";
  static final String TAKEN = "taken";

  private static final int TAKEN_TOGETHER = 3;
  private static final int DRAINED_TOGETHER = 200;

  private final TxnLog log;
  private final AtomicLong elements = new AtomicLong();

  QueueWorkload(WorkloadContext context) {
    log = new TxnLog(context.operationsMax());
  }

  @Override
  public List<Step> opening() {
    return List.of();
  }

  @Override
  public OperationOutcome step(Client client) {
    if (client.chance(40)) {
      return take(client, 1 + client.random().nextInt(TAKEN_TOGETHER), true);
    }
    long element = elements.incrementAndGet();
    return log.write(
        client,
        new Action.Append(QUEUE, element),
        writer -> {
          writer.session().tables().offer(element);
          return List.of();
        });
  }

  private OperationOutcome take(Client client, int most, boolean skipping) {
    return log.tell(
        client,
        actions ->
            client
                .session()
                .tables()
                .take(
                    most,
                    skipping,
                    taking -> {
                      // The elements that an earlier attempt was about to take are available to
                      // other clients again.
                      actions.clear();
                      taking.forEach(element -> actions.add(new Action.Append(TAKEN, element)));
                    }));
  }

  @Override
  public List<Step> closing() {
    // Enough steps to drain every element ever enqueued. They wait for the locks of dead
    // transactions, whose elements are still queued.
    return LongStream.rangeClosed(0, elements.get() / DRAINED_TOGETHER)
        .<Step>mapToObj(_ -> client -> take(client, DRAINED_TOGETHER, false))
        .toList();
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
