package io.halcyon.verify.database;

import io.halcyon.checker.workloads.StreamCheck;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Holder;
import io.halcyon.client.KeyRange;
import io.halcyon.client.Observation;
import io.halcyon.client.RangeWatch;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchEvent;
import io.halcyon.client.WatchSpec;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Streams through the Java client, with its default settings.
///
/// @param prefix of the keys and the election
/// @param rows a session over the table in `schema`
/// @param balancedClients null if there is no load balancer
record ClientStreams(
    HalcyonClient client,
    String prefix,
    SqlSchema schema,
    Session rows,
    @Nullable BalancedClients balancedClients)
    implements Streams {
  private static final int KEY_COUNT = 32;
  private static final Duration WAIT = Duration.ofMinutes(1);

  /// A leader's lease is never renewed, so that leaders change and none outlives the run for long.
  private static final Duration TERM = Duration.ofSeconds(15);

  private String keys() {
    return prefix + "keys/";
  }

  private String key() {
    return prefix + "key";
  }

  private String election() {
    return prefix + "election";
  }

  @Override
  public void create() {
    rows.tables().create();
  }

  @Override
  public void write(Source source, long value) {
    String text = Long.toString(value);
    switch (source) {
      case KEYS -> client.put(keys() + value % KEY_COUNT, text);
      case KEY -> client.put(key(), text);
      case ROWS -> rows.put(Long.toString(value % KEY_COUNT), text);
      case LEADER -> announce(text);
    }
  }

  private void announce(String value) {
    Optional<Holder> leader = client.locks().holder(election());
    if (leader.isPresent()) {
      client.locks().proclaim(leader.get().fence(), value);
      return;
    }
    long lease = client.leases().create(TERM);
    if (client.locks().tryCampaign(election(), lease, value, Duration.ZERO).isEmpty()) {
      throw new HalcyonException(new Failure.WrongValue("another lease has won the election"));
    }
  }

  @Override
  public boolean hasLoadBalancer() {
    return balancedClients != null;
  }

  @Override
  public Receiver open(Kind kind, boolean balanced) {
    if (!balanced) {
      return open(kind, client).receiver(() -> {});
    }
    if (balancedClients == null) {
      throw new IllegalStateException("the routers have no load balancer");
    }
    HalcyonClient own = balancedClients.connect();
    try {
      return open(kind, own).receiver(() -> balancedClients.disconnect(own));
    } catch (HalcyonException e) {
      balancedClients.disconnect(own);
      throw e;
    }
  }

  /// The common form of the client's streams.
  private record Opened(Supplier<Stream<String>> next, BooleanSupplier isClosed, Runnable close) {
    Receiver receiver(Runnable afterClose) {
      return new BackgroundReceiver(
          () -> next.get().map(Long::valueOf).toList(),
          isClosed,
          () -> {
            close.run();
            afterClose.run();
          });
    }
  }

  private Opened open(Kind kind, HalcyonClient through) {
    return switch (kind) {
      case PREFIX_WATCH -> of(through.watch(WatchSpec.prefix(keys())));
      case KEY_WATCH -> of(through.watch(WatchSpec.key(key())));
      case RANGE_WATCH -> of(through.watchRange(KeyRange.prefix(keys()), HlcTimestamp.ZERO));
      case KEY_FEED -> of(through.feed(FeedSpec.keys(keys())), value -> value);
      case TABLE_FEED ->
          of(
              through.feed(FeedSpec.tables(schema.in("@pair"))),
              row -> FeedFollower.column(row, "v"));
      case OBSERVER -> of(through.locks().observe(election()));
    };
  }

  private static Opened of(Watch watch) {
    return new Opened(
        () ->
            watch.poll(WAIT).stream()
                .flatMap(batch -> batch.events().stream())
                .map(ClientStreams::value),
        watch::isClosed,
        watch::close);
  }

  private static Opened of(RangeWatch watch) {
    return new Opened(
        () -> watch.poll(WAIT).stream().map(change -> value(change.event())),
        watch::isClosed,
        watch::close);
  }

  private static String value(WatchEvent event) {
    return switch (event) {
      case WatchEvent.Put put -> put.text();
      case WatchEvent.Deleted _ -> throw new WrongAnswerException(event.keyText() + " was deleted");
    };
  }

  private static Opened of(Feed feed, UnaryOperator<String> value) {
    return new Opened(
        () ->
            feed.poll(WAIT).stream()
                .map(FeedBatch::events)
                .flatMap(events -> events.stream().flatMap(event -> event.afterText().stream()))
                .map(value),
        feed::isClosed,
        feed::close);
  }

  private static Opened of(Observation observation) {
    String absent = Long.toString(StreamCheck.ABSENT);
    return new Opened(
        () ->
            observation.poll(WAIT).stream()
                .map(change -> change.holder().map(Holder::value).orElse(absent)),
        observation::isClosed,
        observation::close);
  }
}
