package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import io.halcyon.verify.database.BulkCounter;
import java.util.List;
import java.util.function.LongSupplier;

/// Large transactions are atomic and durable: a counter that fills a table is incremented and read,
/// and its history is judged as that of a {@link MonotonicWorkload}.
final class BulkWorkload implements Workload {
  private static final String COUNTER = MonotonicWorkload.COUNTERS.getFirst();

  /// Few, because each costs as much as thousands of other operations.
  private static final int INCREMENTS_PERCENT = 4;

  private static final int SCANS_PERCENT = 10;

  private final TxnLog log;

  BulkWorkload(WorkloadContext context) {
    log = new TxnLog(context.operationsMax());
  }

  @Override
  public List<Step> opening() {
    return List.of(client -> OperationOutcome.of(counter(client)::create));
  }

  @Override
  public OperationOutcome step(Client client) {
    if (client.chance(INCREMENTS_PERCENT)) {
      return increment(client);
    }
    if (client.chance(SCANS_PERCENT)) {
      return read(client, counter(client)::readAll);
    }
    int row = client.random().nextInt(Integer.MAX_VALUE);
    return read(client, () -> counter(client).readOne(row));
  }

  private OperationOutcome increment(Client client) {
    return log.write(
        client,
        null,
        writer -> {
          long value = counter(writer).increment();
          return List.of(
              new Action.Write(COUNTER, value),
              new Action.Append(MonotonicWorkload.givenOut(COUNTER), value));
        });
  }

  private OperationOutcome read(Client client, LongSupplier value) {
    return log.tell(client, actions -> actions.add(new Action.Read(COUNTER, value.getAsLong())));
  }

  private static BulkCounter counter(Client client) {
    return client.session().tables().bulkCounter();
  }

  /// The increment fails if an interrupted transaction has left locks or intents behind.
  @Override
  public List<Step> closing() {
    return List.of(this::increment, client -> read(client, counter(client)::readAll));
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
