package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import io.halcyon.verify.database.BulkCounter;
import io.halcyon.verify.database.Tables;
import io.halcyon.verify.database.WrongAnswerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/// A read of a cached table sees one snapshot, with every increment that was acknowledged or read
/// before it began. The increments are judged as those of a {@link MonotonicWorkload}. Several
/// databases have such a table, so that routers hold the leases of some while others are fenced.
final class CachedWorkload implements Workload {
  /// The time between the increments in the first database; the others take multiples. Routers read
  /// from their caches again within three seconds of a write.
  private static final Duration PAUSE = Duration.ofSeconds(4);

  private static final int SCANS_PERCENT = 25;

  private final TxnLog log;
  private volatile List<Counter> counters = List.of(new Counter(0));

  /// @param incrementedNanos when the last increment began or ended
  private record Counter(int database, AtomicLong known, AtomicLong incrementedNanos) {
    Counter(int database) {
      this(database, new AtomicLong(), new AtomicLong());
    }

    BulkCounter of(Client client) {
      return client.session().tables().cachedCounter(database);
    }
  }

  CachedWorkload(WorkloadContext context) {
    log = new TxnLog(context.operationsMax());
  }

  @Override
  public List<Step> opening() {
    return List.of(
        client -> OperationOutcome.of(() -> create(client)),
        client -> increment(client, counters.getFirst()));
  }

  private void create(Client client) {
    int databases = client.session().tables().mayCreateDatabases() ? Tables.CACHED_DATABASES : 1;
    List<Counter> all = IntStream.range(0, databases).mapToObj(Counter::new).toList();
    all.forEach(counter -> counter.of(client).create());
    counters = all;
  }

  @Override
  public OperationOutcome step(Client client) {
    Counter counter = counters.get(client.random().nextInt(counters.size()));
    long last = counter.incrementedNanos().get();
    long now = client.nowNanos();
    return now - last > PAUSE.toNanos() * (counter.database() + 1)
            && counter.incrementedNanos().compareAndSet(last, now)
        ? increment(client, counter)
        : log.tell(client, _ -> read(client, counter));
  }

  private OperationOutcome increment(Client client, Counter counter) {
    String key = MonotonicWorkload.COUNTERS.get(counter.database());
    return log.write(
        client,
        null,
        writer -> {
          long value = counter.of(writer).increment();
          counter.known().accumulateAndGet(value, Math::max);
          counter.incrementedNanos().set(writer.nowNanos());
          return List.of(
              new Action.Write(key, value),
              new Action.Append(MonotonicWorkload.givenOut(key), value));
        });
  }

  private static void read(Client client, Counter counter) {
    long due = counter.known().get();
    long value =
        client.chance(SCANS_PERCENT)
            ? counter.of(client).readAll()
            : counter.of(client).readOne(client.random().nextInt(Integer.MAX_VALUE));
    if (value < due) {
      throw new WrongAnswerException(
          "a read of a cached table returned %d, but %d was seen before it began"
              .formatted(value, due));
    }
    counter.known().accumulateAndGet(value, Math::max);
  }

  @Override
  public List<Step> closing() {
    List<Step> steps = new ArrayList<>();
    for (Counter counter : counters) {
      steps.add(client -> increment(client, counter));
      steps.add(client -> log.tell(client, _ -> read(client, counter)));
    }
    return steps;
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
