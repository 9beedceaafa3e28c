package io.halcyon.verify.workload;

import io.halcyon.checker.workloads.StreamCheck;
import io.halcyon.verify.database.Streams;
import io.halcyon.verify.database.Streams.Kind;
import io.halcyon.verify.database.Streams.Source;
import io.halcyon.verify.workload.OpenStreams.Variant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Keeps opening watches, feeds and observers "from now", while writing to what they follow. The
/// client that opens a stream writes to its source at once. [StreamCheck] has the rules.
final class StreamsWorkload implements Workload {
  static final String WITNESS_SOURCE = title(Source.KEYS);

  /// Longer than a starved or slow router may lag (20 s), plus the 8 s after which the client
  /// leaves a silent one.
  private static final Duration WATCH_STALENESS_MAX = Duration.ofSeconds(35);

  /// The client leaves a silent feed only after 33 s.
  private static final Duration FEED_STALENESS_MAX = Duration.ofSeconds(50);

  /// Retired streams stay open while they lag.
  private static final int OPEN_MAX = 48;

  private final TxnLog log;
  private final OpenStreams streams;
  private final AtomicLong values = new AtomicLong();
  private final AtomicLong openings = new AtomicLong();

  // Held during the calls that may wait for a failed router each time, so that the other clients
  // keep writing keys and polling.
  private final Semaphore sqlCall = new Semaphore(1);
  private final Semaphore otherCall = new Semaphore(1);

  StreamsWorkload(WorkloadContext context) {
    // A step that opens a stream records two operations.
    log = new TxnLog((int) Math.min(Integer.MAX_VALUE, 2L * context.operationsMax()));
    streams = new OpenStreams(log);
  }

  private static String title(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static List<Variant> variants(Client client) {
    List<Variant> variants = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      variants.add(new Variant(kind, false));
      if (client.session().streams().hasLoadBalancer()) {
        variants.add(new Variant(kind, true));
      }
    }
    return variants;
  }

  @Override
  public List<Step> opening() {
    return List.of(
        client -> OperationOutcome.of(client.session().streams()::create),
        client -> {
          for (Variant variant : variants(client)) {
            OperationOutcome outcome =
                streams.has(variant) ? OperationOutcome.OK : open(client, variant);
            if (outcome != OperationOutcome.OK) {
              return outcome;
            }
          }
          return OperationOutcome.OK;
        });
  }

  @Override
  public OperationOutcome step(Client client) {
    int choice = client.random().nextInt(100);
    if (choice < 35) {
      return streams.poll(client);
    }
    if (choice < 45) {
      return write(client, Source.KEY);
    }
    if (choice < 75) {
      return write(client, Source.KEYS);
    }
    if (choice < 85) {
      return alone(sqlCall, client, () -> write(client, Source.ROWS));
    }
    if (choice < 95 || streams.count() >= OPEN_MAX) {
      return alone(otherCall, client, () -> write(client, Source.LEADER));
    }
    List<Variant> variants = variants(client);
    Variant variant = variants.get(client.random().nextInt(variants.size()));
    return alone(otherCall, client, () -> open(client, variant));
  }

  /// Runs a call unless another client has the permit, and otherwise writes a key.
  private OperationOutcome alone(Semaphore permit, Client client, Supplier<OperationOutcome> call) {
    if (!permit.tryAcquire()) {
      return write(client, Source.KEYS);
    }
    try {
      return call.get();
    } finally {
      permit.release();
    }
  }

  private OperationOutcome write(Client client, Source source) {
    long value = values.incrementAndGet();
    return log.tell(
        client,
        actions -> {
          actions.add(StreamCheck.written(title(source), value));
          client.session().streams().write(source, value);
        });
  }

  private OperationOutcome open(Client client, Variant variant) {
    Kind kind = variant.kind();
    String route = variant.balanced() ? " (behind the load balancer)" : "";
    String name =
        StreamCheck.name(
            title(kind) + " " + openings.incrementAndGet() + route, title(kind.source()));
    List<Streams.Receiver> opened = new ArrayList<>();
    OperationOutcome outcome =
        log.tell(
            client,
            actions -> {
              opened.add(client.session().streams().open(kind, variant.balanced()));
              actions.add(
                  switch (kind) {
                    case PREFIX_WATCH, RANGE_WATCH, KEY_WATCH ->
                        StreamCheck.openedChanges(name, WATCH_STALENESS_MAX);
                    case KEY_FEED, TABLE_FEED ->
                        StreamCheck.openedChanges(name, FEED_STALENESS_MAX);
                    case OBSERVER -> StreamCheck.openedStates(name, WATCH_STALENESS_MAX);
                  });
            });
    if (outcome != OperationOutcome.OK) {
      return outcome;
    }
    streams.add(name, variant, opened.getFirst());
    streams.retireSurplus(variant, client, values.get());
    return write(client, kind.source());
  }

  @Override
  public List<Step> closing() {
    return List.of(this::catchUp);
  }

  /// Succeeds once every stream has caught up, and at least one of each variant has done so rather
  /// than end with an error. Each attempt writes again, so a stream that stands still exceeds its
  /// bound.
  private OperationOutcome catchUp(Client client) {
    streams.retireAll(values.get());
    for (Source source : Source.values()) {
      if (write(client, source) == OperationOutcome.AMBIGUOUS) {
        return OperationOutcome.AMBIGUOUS;
      }
    }
    streams.poll(client);
    for (Variant variant : variants(client)) {
      if (!streams.hasCompleted(variant) && !streams.has(variant)) {
        OperationOutcome outcome = open(client, variant);
        return outcome == OperationOutcome.OK ? OperationOutcome.FAILED : outcome;
      }
    }
    return streams.count() == 0 ? OperationOutcome.OK : OperationOutcome.FAILED;
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
