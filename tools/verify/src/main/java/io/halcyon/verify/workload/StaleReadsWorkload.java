package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import io.halcyon.verify.database.BulkCounter;
import io.halcyon.verify.database.WrongAnswerException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// A bounded-staleness read sees one snapshot, with every increment that was acknowledged longer
/// ago than the bound. The increments are judged as those of a {@link MonotonicWorkload}.
final class StaleReadsWorkload implements Workload {
  private static final String COUNTER = MonotonicWorkload.COUNTERS.getFirst();
  private static final Duration BOUND = Duration.ofSeconds(4);
  private static final int INCREMENTS_PERCENT = 15;

  private final TxnLog log;
  // By the time of acknowledgement; bounded by the log.
  private final NavigableMap<Long, Long> acknowledged = new ConcurrentSkipListMap<>();

  StaleReadsWorkload(WorkloadContext context) {
    log = new TxnLog(context.operationsMax());
  }

  @Override
  public List<Step> opening() {
    return List.of(client -> OperationOutcome.of(counter(client)::create));
  }

  @Override
  public OperationOutcome step(Client client) {
    return client.chance(INCREMENTS_PERCENT)
        ? increment(client)
        : log.tell(client, _ -> read(client));
  }

  private OperationOutcome increment(Client client) {
    return log.write(
        client,
        null,
        writer -> {
          long value = counter(writer).increment();
          acknowledged.put(writer.nowNanos(), value);
          return List.of(
              new Action.Write(COUNTER, value),
              new Action.Append(MonotonicWorkload.givenOut(COUNTER), value));
        });
  }

  private void read(Client client) {
    Map.Entry<Long, Long> due = acknowledged.floorEntry(client.nowNanos() - BOUND.toNanos());
    long value =
        client.chance(50)
            ? counter(client).readAll()
            : counter(client).readOne(client.random().nextInt(Integer.MAX_VALUE));
    if (due != null && value < due.getValue()) {
      throw new WrongAnswerException(
          "a read returned %d, but %d was acknowledged over %d s earlier"
              .formatted(value, due.getValue(), BOUND.toSeconds()));
    }
  }

  private static BulkCounter counter(Client client) {
    return client.session().tables().staleCounter(BOUND);
  }

  @Override
  public List<Step> closing() {
    return List.of(this::increment);
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
