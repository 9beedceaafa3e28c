package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import io.halcyon.verify.database.BulkCounter;
import io.halcyon.verify.database.WrongAnswerException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// A read of a cached table sees one snapshot, with every increment that was acknowledged or read
/// before it began. The increments are judged as those of a {@link MonotonicWorkload}.
final class CachedWorkload implements Workload {
  private static final String COUNTER = MonotonicWorkload.COUNTERS.getFirst();

  /// Routers read from their caches again two seconds after a write.
  private static final Duration PAUSE = Duration.ofSeconds(4);

  private static final int SCANS_PERCENT = 25;

  private final TxnLog log;
  private final AtomicLong known = new AtomicLong();
  // When the last increment began or ended.
  private final AtomicLong incrementedNanos = new AtomicLong();

  CachedWorkload(WorkloadContext context) {
    log = new TxnLog(context.operationsMax());
  }

  @Override
  public List<Step> opening() {
    return List.of(client -> OperationOutcome.of(counter(client)::create), this::increment);
  }

  @Override
  public OperationOutcome step(Client client) {
    long last = incrementedNanos.get();
    long now = client.nowNanos();
    return now - last > PAUSE.toNanos() && incrementedNanos.compareAndSet(last, now)
        ? increment(client)
        : log.tell(client, _ -> read(client));
  }

  private OperationOutcome increment(Client client) {
    return log.write(
        client,
        null,
        writer -> {
          long value = counter(writer).increment();
          known.accumulateAndGet(value, Math::max);
          incrementedNanos.set(writer.nowNanos());
          return List.of(
              new Action.Write(COUNTER, value),
              new Action.Append(MonotonicWorkload.givenOut(COUNTER), value));
        });
  }

  private void read(Client client) {
    long due = known.get();
    long value =
        client.chance(SCANS_PERCENT)
            ? counter(client).readAll()
            : counter(client).readOne(client.random().nextInt(Integer.MAX_VALUE));
    if (value < due) {
      throw new WrongAnswerException(
          "a read of a cached table returned %d, but %d was seen before it began"
              .formatted(value, due));
    }
    known.accumulateAndGet(value, Math::max);
  }

  private static BulkCounter counter(Client client) {
    return client.session().tables().cachedCounter();
  }

  @Override
  public List<Step> closing() {
    return List.of(this::increment, client -> log.tell(client, _ -> read(client)));
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
