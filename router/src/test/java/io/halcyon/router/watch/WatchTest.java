package io.halcyon.router.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.internal.v1.WatchShardRequest;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchRangeRequest;
import io.halcyon.proto.v1.WatchRequest;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.dispatch.DispatchEvents;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.fake.FakeCluster;
import io.halcyon.router.fake.FakeShardStreams;
import io.halcyon.router.fake.Harness;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.rpc.Bugs;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.statement.CurrentTenant;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class WatchTest {
  private static final int WAIT_SECONDS = 30;
  private static final WatchConfig SMALL =
      new WatchConfig(10, 10, 64 << 10, 1 << 10, Duration.ofSeconds(WAIT_SECONDS));

  private final Harness harness = new Harness(3, 4);
  private final FakeShardStreams streams = new FakeShardStreams(harness.cluster, harness.loop);

  @AfterEach
  void close() {
    harness.close();
  }

  private Watches watches(WatchConfig config) {
    return new Watches(harness.dispatcher, streams, () -> harness.loop, Harness.RETRY, config);
  }

  /// Collects what the client gets.
  private static final class Sink implements WatchSink {
    final BlockingQueue<WatchResponse> messages = new LinkedBlockingQueue<>();
    volatile boolean ready = true;
    volatile @Nullable Failure end;
    Purpose purpose = Purpose.CLIENT_WATCH;
    Runnable onSend = () -> {};
    volatile Duration unreachableMax = Duration.ofMinutes(1);

    @Override
    public Purpose purpose() {
      return purpose;
    }

    @Override
    public Duration unreachableMax() {
      return unreachableMax;
    }

    @Override
    public boolean ready() {
      return ready;
    }

    @Override
    public void send(WatchResponse message) {
      onSend.run();
      messages.add(message);
    }

    @Override
    public void end(Failure failure) {
      end = failure;
    }

    WatchResponse take() throws InterruptedException {
      WatchResponse message = messages.poll(WAIT_SECONDS, TimeUnit.SECONDS);
      if (message == null) {
        throw new AssertionError("no message; end: " + end);
      }
      return message;
    }

    Failure awaitEnd() {
      Eventually.holds("the watch ends", () -> end != null);
      return Objects.requireNonNull(end);
    }
  }

  /// Checks a client's stream as it arrives: order, whole timestamps, no duplicate.
  private static final class Follower {
    final List<WatchEvent> events = new java.util.ArrayList<>();
    long resolved;

    void take(WatchResponse message) {
      assertThat(message.getResolvedTimestamp()).isGreaterThanOrEqualTo(resolved);
      for (WatchEvent event : message.getEventsList()) {
        assertThat(event.getTimestamp()).isGreaterThan(resolved);
        assertThat(event.getTimestamp()).isLessThanOrEqualTo(message.getResolvedTimestamp());
        events.add(event);
      }
      resolved = message.getResolvedTimestamp();
    }
  }

  private static WatchRequest everything(long after) {
    return WatchRequest.newBuilder()
        .setPrefix(true)
        .setAfterTimestamp(after)
        .setProgressMillis(10)
        .build();
  }

  private Watch open(Watches watches, WatchRequest request, Sink sink) {
    Watch watch = watches.open(WatchTarget.of(request), sink);
    watch.start();
    return watch;
  }

  @Test
  void deliversEveryChangeOnceAndInOrderWhateverBreaks() throws Exception {
    RandomGenerator random = Randomness.seeded(11);
    harness.put("before", "x").body();
    long start = harness.cluster.now();
    Sink sink = new Sink();
    open(watches(WatchConfig.DEFAULT), everything(start), sink);

    Follower follower = new Follower();
    for (int i = 0; i < 400; i++) {
      harness.put("key" + random.nextInt(50), "v" + i).body();
      int shard = 1 + random.nextInt(4);
      switch (random.nextInt(12)) {
        case 0 -> streams.breakAll(shard);
        case 1 -> harness.cluster.lead(shard, 1 + random.nextInt(3));
        case 2 -> streams.resolving(random.nextBoolean());
        default -> {}
      }
    }
    streams.resolving(true);
    long end = harness.cluster.now();
    while (follower.resolved < end) {
      follower.take(sink.take());
    }

    assertThat(follower.events).isEqualTo(harness.cluster.changes(start));
    assertThat(sink.end).isNull();
  }

  @Test
  void watchesThatCompeteForMemoryDeliverEveryChangeOnceAndInOrder() throws Exception {
    RandomGenerator random = Randomness.seeded(12);
    long start = harness.cluster.now();
    Watches watches = watches(WatchConfig.DEFAULT);
    List<Sink> sinks = Stream.generate(Sink::new).limit(10).toList();
    try (MessageReservation others = harness.pool.newReservation()) {
      others.forceReserve(harness.pool.bytesMax());
      for (Sink sink : sinks) {
        open(watches, everything(start), sink);
        // Only a watch that has sent its first message sends heartbeats while it waits for memory.
        assertThat(sink.take().getEventsList()).isEmpty();
      }
      harness.put("first", "x".repeat(50_000)).body();
      while (harness.pool.waiting() < sinks.size()) {
        assertThat(sinks.getFirst().take().getEventsList()).isEmpty();
      }
    }

    for (int i = 0; i < 60; i++) {
      harness.put("key" + i, "x".repeat(random.nextInt(60_000))).body();
      streams.resolving(random.nextInt(4) > 0);
    }
    streams.resolving(true);
    long end = harness.cluster.now();
    for (Sink sink : sinks) {
      Follower follower = new Follower();
      while (follower.resolved < end) {
        follower.take(sink.take());
      }
      assertThat(follower.events.equals(harness.cluster.changes(start))).isTrue();
    }
  }

  @Test
  void aShardsLimitEndsAWatchThatHasNotStarted() {
    Failure full = new Failure.Overloaded("too many watches", Duration.ofSeconds(1));
    ShardStreams refusing =
        (address, request, listener) -> {
          listener.ended(full);
          return streams.open(address, request, listener);
        };
    Sink sink = new Sink();
    open(
        new Watches(
            harness.dispatcher, refusing, () -> harness.loop, Harness.RETRY, WatchConfig.DEFAULT),
        everything(0),
        sink);

    assertThat(sink.awaitEnd()).isEqualTo(full);
  }

  @Test
  void aBugOnANodeEndsTheWatch() {
    Failure bug = Bugs.report("a test", new IllegalStateException());
    ShardStreams buggy =
        (address, request, listener) -> {
          listener.ended(bug);
          return streams.open(address, request, listener);
        };
    Sink sink = new Sink();
    open(
        new Watches(
            harness.dispatcher, buggy, () -> harness.loop, Harness.RETRY, WatchConfig.DEFAULT),
        everything(harness.cluster.now()),
        sink);

    assertThat(sink.awaitEnd()).isEqualTo(bug);
  }

  @Test
  void resumesAfterTheResolvedTimestampOfABrokenWatch() throws Exception {
    Sink sink = new Sink();
    Watches watches = watches(WatchConfig.DEFAULT);
    long start = harness.cluster.now();
    final Watch watch = open(watches, everything(start), sink);
    harness.put("a", "1").body();
    Follower follower = new Follower();
    while (follower.events.isEmpty()) {
      follower.take(sink.take());
    }
    watch.cancel();
    harness.put("b", "2").body();

    Sink again = new Sink();
    open(watches, everything(follower.resolved), again);
    while (follower.events.size() < 2) {
      follower.take(again.take());
    }

    assertThat(follower.events).isEqualTo(harness.cluster.changes(start));
  }

  @Test
  void aWatchFromNowDeliversWritesAfterItsFirstMessage() throws Exception {
    harness.put("old", "x").body();
    Sink sink = new Sink();
    open(watches(WatchConfig.DEFAULT), everything(0), sink);
    Follower follower = new Follower();
    follower.take(sink.take());
    assertThat(follower.events).isEmpty();

    harness.put("new", "y").body();
    while (follower.events.isEmpty()) {
      follower.take(sink.take());
    }

    assertThat(follower.events.getFirst().getKey())
        .isEqualTo(ByteString.copyFrom(Harness.key("new")));
  }

  @Test
  void aCommitInProgressOnItsKeysDoesNotKeepAWatchFromStarting() throws Exception {
    streams.silent = request -> request.getShard() == 2 && request.getPrefix();
    Sink sink = new Sink();
    open(watches(WatchConfig.DEFAULT), everything(0), sink);
    Follower follower = new Follower();
    follower.take(sink.take());
    long start = follower.resolved;

    for (int i = 0; i < 20; i++) {
      harness.put("key" + i, "v").body();
    }
    streams.silent = _ -> false;
    while (follower.events.size() < 20) {
      follower.take(sink.take());
    }

    assertThat(follower.events).isEqualTo(harness.cluster.changes(start));
  }

  @Test
  void aWatchEndsWhenOneShardStaysOutOfReach() throws Exception {
    Sink sink = new Sink();
    open(watches(WatchConfig.DEFAULT), everything(0), sink);
    var _ = sink.take();

    harness.cluster.lead(2, 0);
    sink.unreachableMax = Duration.ofMillis(300);

    assertThat(sink.awaitEnd()).isInstanceOf(Failure.Unavailable.class);
    assertThat(sink.awaitEnd().message()).contains("no progress from", "resume after timestamp");
  }

  @Test
  void watchesOneKeyOnItsShardOnly() throws Exception {
    Sink sink = new Sink();
    WatchRequest request =
        WatchRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setAfterTimestamp(harness.cluster.now())
            .setProgressMillis(10)
            .build();
    open(watches(WatchConfig.DEFAULT), request, sink);
    harness.put("ab", "no").body();
    harness.put("a", "yes").body();

    Follower follower = new Follower();
    while (follower.events.isEmpty()) {
      follower.take(sink.take());
    }

    assertThat(streams.openCount()).isEqualTo(1);
    assertThat(follower.events).hasSize(1);
    assertThat(follower.events.getFirst().getValue().toStringUtf8()).isEqualTo("yes");
  }

  @Test
  void opensTheNewShardWhenTheRingHasMoved() throws Exception {
    Sink sink = new Sink();
    long start = harness.cluster.now();
    open(watches(WatchConfig.DEFAULT), everything(start), sink);
    Follower follower = new Follower();
    harness.put("a", "1").body();
    while (follower.events.isEmpty()) {
      follower.take(sink.take());
    }

    harness.cluster.addShard(5);
    for (int i = 0; i < 40; i++) {
      harness.put("key" + i, "v").body();
    }
    while (follower.events.size() < 41) {
      follower.take(sink.take());
    }

    assertThat(follower.events).isEqualTo(harness.cluster.changes(start));
  }

  @Test
  void aSlowClientHoldsTheShardsBackAndIsToldToResume() {
    WatchConfig tight = new WatchConfig(10, 10, 64 << 10, 1 << 10, Duration.ofMillis(300));
    Sink sink = new Sink();
    sink.ready = false;
    Watches watches = watches(tight);
    open(watches, everything(harness.cluster.now()), sink);
    for (int i = 0; i < 60; i++) {
      harness.put("key" + i, "x".repeat(2_000)).body();
    }

    Failure end = sink.awaitEnd();

    assertThat(end).isInstanceOf(Failure.Overloaded.class);
    assertThat(end.message()).contains("resume after timestamp");
    assertThat(watches.count()).isZero();
    assertThat(streams.openCount()).isZero();
  }

  /// Nothing can leave before each shard has said something.
  @Test
  void catchesUpThoughTheShardsFirstMessagesAreMoreThanItsBuffer() throws Exception {
    long start = harness.cluster.now();
    for (int i = 0; i < 100; i++) {
      harness.put("key" + i, "x".repeat(2_000)).body();
    }
    Sink sink = new Sink();
    open(watches(SMALL), everything(start), sink);

    Follower follower = new Follower();
    while (follower.events.size() < 100) {
      follower.take(sink.take());
    }
    assertThat(sink.end).isNull();
  }

  /// Shards with a backlog of 1 MiB each. Change `i` is at shard `1 + i % MANY`.
  private static final class Backlog implements ShardStreams {
    static final int MANY = 1_024;
    static final int EVENTS = 128 * MANY;
    static final long FIRST = 10;
    private static final ByteString KEY = ByteString.copyFrom(Harness.key("k"));
    private static final ByteString VALUE = ByteString.copyFrom(new byte[8 << 10]);

    final AtomicLong opened = new AtomicLong();

    @Override
    public ShardStream open(String address, WatchShardRequest request, Listener listener) {
      opened.incrementAndGet();
      long from = Math.max(FIRST, request.getAfterTimestamp() + 1);
      long first = from + Math.floorMod(FIRST + request.getShard() - 1 - from, MANY);
      int messageBytes = request.getMessageBytes() == 0 ? 1 << 20 : request.getMessageBytes();
      return new ShardStream() {
        private long next = first;

        @Override
        public void request(int count) {
          for (int i = 0; i < count && next < FIRST + EVENTS; i++) {
            WatchResponse.Builder message = WatchResponse.newBuilder();
            for (int bytes = 0; bytes < messageBytes && next < FIRST + EVENTS; next += MANY) {
              message.addEventsBuilder().setTimestamp(next).setKey(KEY).setValue(VALUE);
              bytes += VALUE.size();
            }
            listener.message(message.setResolvedTimestamp(next - 1).build());
          }
        }

        @Override
        public void cancel() {}
      };
    }
  }

  @Test
  @Timeout(WAIT_SECONDS)
  void theBacklogsOfManyShardsShareTheBuffer() throws Exception {
    MessageMemoryPool pool = new MessageMemoryPool(1L << 40, SystemClock.INSTANCE, harness.loop);
    ClusterView view = new ClusterView();
    view.accept(new FakeCluster(3, Backlog.MANY).state());
    Dispatcher dispatcher =
        new Dispatcher(
            view,
            harness.links,
            pool,
            harness.loop,
            SystemClock.INSTANCE,
            Harness.RETRY,
            DispatchEvents.NONE);
    Backlog backlog = new Backlog();
    AtomicLong peakBytes = new AtomicLong();
    Sink sink = new Sink();
    sink.onSend = () -> peakBytes.accumulateAndGet(pool.bytes(), Math::max);
    open(
        new Watches(dispatcher, backlog, () -> harness.loop, Harness.RETRY, WatchConfig.DEFAULT),
        everything(1),
        sink);

    Follower follower = new Follower();
    while (follower.events.size() < 16 * Backlog.MANY) {
      follower.take(sink.take());
    }

    assertThat(follower.events.stream().map(WatchEvent::getTimestamp).toList())
        .isEqualTo(
            LongStream.range(0, follower.events.size()).mapToObj(i -> Backlog.FIRST + i).toList());
    // Half of the buffer, and a message of each shard.
    assertThat(peakBytes).hasValueBetween(8 << 20, 25 << 20);
    assertThat(backlog.opened).hasValue(Backlog.MANY);
  }

  @Test
  @Timeout(WAIT_SECONDS)
  void changedKeysBeyondTheBoundFailTheWatcherInsteadOfFillingTheHeap() {
    long start = harness.cluster.now();
    harness.put("k".repeat(1_000), "x").body();

    try (var keys = ChangedKeys.after(watches(SMALL), List.of(Harness.key("k")), start, 500)) {
      assertThatThrownBy(() -> keys.next(Long.MAX_VALUE, () -> {}))
          .hasMessageContaining("too many rows");
    }
  }

  @Test
  void aTransactionLargerThanTheBufferEndsTheWatchWithAHint() {
    long start = harness.cluster.now();
    harness.put("large", "x".repeat(100_000)).body();
    Sink sink = new Sink();
    open(watches(SMALL), everything(start), sink);

    assertThat(sink.awaitEnd()).isInstanceOf(Failure.Unsupported.class);
    assertThat(sink.awaitEnd().message())
        .contains(
            "feed", "after timestamp " + harness.cluster.changes(start).getFirst().getTimestamp());
  }

  @Test
  void aRoleThatHasFilledABoundLeavesRoomForOthersUntilItsWatchesEnd() throws Exception {
    Watches watches = watches(new WatchConfig(20, 1, 64 << 10, 1 << 10, Duration.ofSeconds(1)));
    for (Purpose purpose : List.of(Purpose.CLIENT_WATCH, Purpose.LOCK_WAIT, Purpose.OBSERVATION)) {
      Sink sink = new Sink();
      sink.purpose = purpose;
      Supplier<Watch> open = () -> watches.open(WatchTarget.of(everything(0)), sink);
      try (var _ = CurrentTenant.enter(new Tenant(0, 1))) {
        List<Watch> heavy = Stream.generate(open).limit(18).toList();
        assertThatThrownBy(open::get)
            .isInstanceOf(HalcyonException.class)
            .hasMessageContaining("18 of them this role's");

        int before = watches.count();
        heavy.getFirst().cancel();
        Eventually.holds("the watch has ended", () -> watches.count() < before);
        open.get();
      }
      try (var _ = CurrentTenant.enter(new Tenant(0, 2))) {
        open.get();
      }
    }

    assertThat(watches.count()).isEqualTo(3 * 19);
  }

  @Test
  void watchesOfOnePurposeDoNotCrowdOutOthers() {
    Watches watches = watches(new WatchConfig(1, 1, 64 << 10, 1 << 10, Duration.ofSeconds(1)));

    for (Purpose purpose : EnumSet.complementOf(EnumSet.of(Purpose.UNRECOGNIZED))) {
      Sink sink = new Sink();
      sink.purpose = purpose;
      watches.open(WatchTarget.of(everything(0)), sink);
    }

    assertThat(watches.count()).isEqualTo(5);
  }

  @Test
  void aLargeWriteOutsideARangeDoesNotEndItsWatch() throws Exception {
    WatchRangeRequest request =
        WatchRangeRequest.newBuilder()
            .setStart(ByteString.copyFromUtf8("a"))
            .setEnd(ByteString.copyFromUtf8("c"))
            .setAfterTimestamp(harness.cluster.now())
            .build();
    harness.put("large", "x".repeat(100_000)).body();
    harness.put("b", "x").body();
    Sink sink = new Sink();
    watches(SMALL).open(WatchTarget.of(request), sink).start();

    Follower follower = new Follower();
    while (follower.events.isEmpty()) {
      follower.take(sink.take());
    }

    assertThat(follower.events)
        .extracting(WatchEvent::getKey)
        .containsExactly(ByteString.copyFrom(Harness.key("b")));
  }

  @Test
  void aTransactionThatFillsAMessageIsSentAlone() throws Exception {
    long start = harness.cluster.now();
    harness.put("small", "x").body();
    harness.put("large", "x".repeat(2_000)).body();
    Sink sink = new Sink();
    open(watches(SMALL), everything(start), sink);

    for (int events = 0; events < 2; ) {
      WatchResponse message = sink.take();
      assertThat(message.getEventsCount()).isLessThan(2);
      events += message.getEventsCount();
    }
  }

  @Test
  void closingEndsEveryWatch() {
    Sink sink = new Sink();
    Watches watches = watches(WatchConfig.DEFAULT);
    open(watches, everything(0), sink);

    watches.close();

    assertThat(sink.awaitEnd()).isInstanceOf(Failure.Unavailable.class);
  }

  @Test
  @Timeout(WAIT_SECONDS)
  void anAbandonedIntentDoesNotBlockAWatch() throws Exception {
    Sink sink = new Sink();
    long start = harness.cluster.now();
    harness.cluster.abandoned.add(ByteString.copyFrom(Harness.key("cold")));
    open(watches(WatchConfig.DEFAULT), everything(start), sink);
    harness.put("a", "1").body();

    Follower follower = new Follower();
    while (follower.events.isEmpty()) {
      follower.take(sink.take());
    }

    assertThat(harness.cluster.abandoned).isEmpty();
  }
}
