package io.halcyon.client;

import static io.halcyon.client.HalcyonClientIT.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.rpc.Bugs;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WatchIT {
  private static final WatchSpec FROM_ONE = WatchSpec.key("k").after(new HlcTimestamp(1));

  @RegisterExtension final Connected connected = new Connected();

  private FakeRouter router;
  private HalcyonClient client;

  @BeforeEach
  void connect() {
    router = connected.router();
    client = connected.client();
  }

  @Test
  void aBrokenWatchResumesFromTheResolvedTimestampWithoutGapOrDuplicate() throws Exception {
    try (Watch watch = client.watch(WatchSpec.prefix("k").after(new HlcTimestamp(5)))) {
      List<Long> seen = new ArrayList<>();
      CompletableFuture<Void> told =
          CompletableFuture.runAsync(() -> {
            FakeRouter.OpenedWatch one = opened();
            assertThat(one.request().getAfterTimestamp()).isEqualTo(5);
            assertThat(one.request().getPrefix()).isTrue();
            one.responses().onNext(response(8, 6, 8));
            one.responses().onNext(response(8, 9)); // delivered, but not resolved yet
            one.responses().onError(Failures.exception(new Failure.Unavailable("leader lost")));
            FakeRouter.OpenedWatch two = opened();
            assertThat(two.request().getAfterTimestamp()).isEqualTo(8);
            two.responses().onNext(response(10, 9, 10));
            two.responses().onCompleted();
            FakeRouter.OpenedWatch three = opened();
            assertThat(three.request().getAfterTimestamp()).isEqualTo(10);
            three.responses().onNext(response(11, 11));
          });
      while (watch.resolved().packed() < 11) {
        watch.poll(Duration.ofSeconds(20)).orElseThrow().events().stream()
            .map(event -> event.timestamp().packed())
            .forEach(seen::add);
      }
      assertThat(seen).containsExactly(6L, 8L, 9L, 10L, 11L);
      told.get(10, TimeUnit.SECONDS);
    }
  }

  @Test
  void aWatchThatIsRefusedFromItsStartFailsWithTheCause() {
    Failure limit = new Failure.Overloaded("the limit of watches", Duration.ofMillis(1));
    try (Watch watch = client.withTimeout(Duration.ofMillis(1)).watch(FROM_ONE)) {
      opened().responses().onError(Failures.exception(limit));
      reopened(watch, () -> {}).responses().onError(Failures.exception(limit));

      Failure failure = HalcyonClientIT.failureOf(() -> watch.poll(Duration.ofSeconds(10)));
      assertThat(failure).isEqualTo(limit);
      assertThat(watch.isClosed()).isTrue();
    }
  }

  @Test
  void aWatchThatHasStartedOutlastsRefusals() {
    Failure limit = new Failure.Overloaded("the limit of watches", Duration.ofMillis(1));
    try (Watch watch = client.withTimeout(Duration.ofMillis(1)).watch(FROM_ONE)) {
      FakeRouter.OpenedWatch stream = opened();
      stream.responses().onNext(response(7));
      for (int i = 0; i < 3; i++) {
        stream.responses().onError(Failures.exception(limit));
        stream = reopened(watch, () -> {});
      }
      assertThat(stream.request().getAfterTimestamp()).isEqualTo(7);
    }
  }

  @Test
  void aResumedWatchNamesTheClusterOfItsTimestamp() {
    try (Watch watch = client.watch(FROM_ONE)) {
      FakeRouter.OpenedWatch first = opened();
      first.responses().onNext(response(7).toBuilder().setClusterId("c1").build());
      first.responses().onCompleted();

      assertThat(reopened(watch, () -> {}).request().getClusterId()).isEqualTo("c1");
    }
  }

  @Test
  void eventsCarryKeysValuesAndDeletions() {
    try (Watch watch = client.watch(FROM_ONE)) {
      opened()
          .responses()
          .onNext(
              WatchResponse.newBuilder()
                  .addEvents(event(7))
                  .addEvents(
                      event(8).toBuilder()
                          .clearValue()
                          .setKind(io.halcyon.proto.v1.WatchEvent.Kind.DELETE))
                  .setResolvedTimestamp(8)
                  .build());
      List<WatchEvent> events = watch.next().orElseThrow().events();
      assertThat(events.getFirst())
          .isInstanceOfSatisfying(
              WatchEvent.Put.class,
              put -> {
                assertThat(put.keyText()).isEqualTo("k");
                assertThat(put.text()).isEqualTo("v7");
              });
      assertThat(events.get(1)).isInstanceOf(WatchEvent.Deleted.class);
    }
  }

  @Test
  void aListenerIsToldOfChangesAndOfTheEnd() throws Exception {
    BlockingQueue<WatchBatch> batches = new LinkedBlockingQueue<>();
    CompletableFuture<Failure> failed = new CompletableFuture<>();
    client.watch(
        FROM_ONE,
        new WatchListener() {
          @Override
          public void changed(WatchBatch batch) {
            batches.add(batch);
          }

          @Override
          public void failed(Failure failure) {
            failed.complete(failure);
          }
        });
    FakeRouter.OpenedWatch opened = opened();
    opened.responses().onNext(response(3, 3));
    assertThat(batches.poll(20, TimeUnit.SECONDS).events()).hasSize(1);
    opened.responses().onError(Failures.exception(new Failure.OutOfRange("collected")));
    assertThat(failed.get(20, TimeUnit.SECONDS)).isEqualTo(new Failure.OutOfRange("collected"));
  }

  @Test
  void progressIsReportedAndPollGivesUpInTime() {
    try (Watch watch = client.watch(FROM_ONE)) {
      assertThat(watch.poll(Duration.ofMillis(20))).isEmpty();
      opened().responses().onNext(response(50));
      WatchBatch batch = watch.poll(Duration.ofSeconds(20)).orElseThrow();
      assertThat(batch.events()).isEmpty();
      assertThat(batch.resolved()).isEqualTo(new HlcTimestamp(50));
    }
  }

  @Test
  void aWatchThatCannotGoOnThrows() {
    try (Watch watch = client.watch(FROM_ONE)) {
      CompletableFuture<Void> told =
          CompletableFuture.runAsync(() ->
              opened()
                  .responses()
                  .onError(Failures.exception(new Failure.OutOfRange("collected"))));
      assertThat(failureOf(watch::next)).isInstanceOf(Failure.OutOfRange.class);
      told.join();
      assertThat(watch.next()).isEmpty();
    }
  }

  @Test
  void aWatchThatMeetsABugOfTheRouterThrows() {
    Failure bug = Bugs.report("a test", new IllegalStateException());
    try (Watch watch = client.watch(WatchSpec.key("k").after(new HlcTimestamp(1)))) {
      CompletableFuture<Void> told =
          CompletableFuture.runAsync(() -> opened().responses().onError(Failures.exception(bug)));
      assertThat(failureOf(watch::next)).isEqualTo(bug);
      told.join();
    }
  }

  @Test
  void closingTheClientEndsAWaitingWatch() throws Exception {
    Watch watch = client.watch(FROM_ONE);
    CompletableFuture<Boolean> ended = CompletableFuture.supplyAsync(() -> watch.next().isEmpty());
    opened();
    client.close();
    assertThat(ended.get(20, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aWatchFromNowReturnsOnlyOnceARouterHasFixedItsStart() throws Exception {
    CompletableFuture<Watch> opening =
        CompletableFuture.supplyAsync(() -> patient().watch(WatchSpec.key("k")));
    opened().responses().onError(Failures.exception(new Failure.Unavailable("no leader")));
    FakeRouter.OpenedWatch second = opened();
    assertThat(opening).isNotDone();
    second.responses().onNext(response(7));
    second.responses().onCompleted();

    try (Watch watch = opening.get()) {
      assertThat(watch.poll(Duration.ZERO).orElseThrow().resolved().packed()).isEqualTo(7);
      assertThat(reopened(watch, () -> {}).request().getAfterTimestamp()).isEqualTo(7);
    }
  }

  @Test
  void aWatchFromNowCanBeOpenedInACallbackOnTheEventLoop() throws Exception {
    CompletableFuture<Runnable> answer = new CompletableFuture<>();
    router.script.add(
        (_, responder) -> answer.complete(() -> responder.fail(new Failure.Invalid("no"))));
    CompletableFuture<Watch> opening =
        patient().async().get("k").handle((_, _) -> patient().watch(WatchSpec.key("k")));
    answer.get().run();
    opened().responses().onNext(response(7));

    assertThat(opening.get().next().orElseThrow().resolved().packed()).isEqualTo(7);
  }

  @Test
  void aWatchFromNowFailsIfNoRouterFixesItsStartInTime() {
    HalcyonClient hasty = client.withTimeout(Duration.ofMillis(50));

    assertThat(failureOf(() -> hasty.watch(WatchSpec.key("k"))))
        .isInstanceOf(Failure.DeadlineExceeded.class);
  }

  @Test
  void theRefusalOfAWatchFromNowIsThrownByItsFirstPoll() throws Exception {
    CompletableFuture<Watch> opening =
        CompletableFuture.supplyAsync(() -> patient().watch(WatchSpec.key("k")));
    opened().responses().onError(Failures.exception(new Failure.Denied("no")));
    Watch watch = opening.get();

    assertThat(watch.isClosed()).isFalse();
    assertThat(failureOf(watch::next)).isEqualTo(new Failure.Denied("no"));
    assertThat(watch.isClosed()).isTrue();
  }

  @Test
  void heartbeatsWithoutProgressMoveAWatchToANewConnection() {
    try (Watch watch = client.watch(FROM_ONE.progress(Duration.ofMillis(10)))) {
      FakeRouter.OpenedWatch stuck = opened();

      FakeRouter.OpenedWatch moved = reopened(watch, () -> stuck.responses().onNext(response(4)));

      assertThat(moved.request().getAfterTimestamp()).isEqualTo(4);
      assertThat(moved.peer()).isNotEqualTo(stuck.peer());
    }
  }

  @Test
  void pollingWithoutWaitingReturnsWhatHasArrived() {
    try (Watch watch = client.watch(FROM_ONE)) {
      FakeRouter.OpenedWatch opened = opened();
      opened.responses().onNext(response(1));
      opened.responses().onNext(response(3, 3));

      Eventually.holds("a batch is returned", () -> watch.poll(Duration.ZERO).isPresent());

      assertThat(watch.resolved().packed()).isEqualTo(3);
    }
  }

  @Test
  void aMessageOverTheClientsLimitEndsTheWatch() {
    try (Watch watch = client.watch(FROM_ONE)) {
      ByteString value = ByteString.copyFrom(new byte[17 << 20]);
      opened()
          .responses()
          .onNext(
              WatchResponse.newBuilder().addEvents(event(3).toBuilder().setValue(value)).build());

      assertThat(failureOf(() -> watch.poll(Duration.ofMinutes(1))))
          .isInstanceOf(Failure.Unsupported.class);
    }
  }

  private HalcyonClient patient() {
    return client.withTimeout(Duration.ofMinutes(1));
  }

  /// Polls a watch until it opens another stream.
  private FakeRouter.OpenedWatch reopened(Watch watch, Runnable meanwhile) {
    Eventually.holds(
        "the watch is reopened",
        () -> {
          meanwhile.run();
          var _ = watch.poll(Duration.ofMillis(100));
          return !router.watches.isEmpty();
        });
    return opened();
  }

  private FakeRouter.OpenedWatch opened() {
    try {
      FakeRouter.OpenedWatch opened = router.watches.poll(20, TimeUnit.SECONDS);
      if (opened == null) {
        throw new AssertionError("no watch was opened");
      }
      return opened;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static WatchResponse response(long resolved, long... timestamps) {
    WatchResponse.Builder response = WatchResponse.newBuilder().setResolvedTimestamp(resolved);
    for (long timestamp : timestamps) {
      response.addEvents(event(timestamp));
    }
    return response.build();
  }

  private static io.halcyon.proto.v1.WatchEvent event(long timestamp) {
    return io.halcyon.proto.v1.WatchEvent.newBuilder()
        .setKind(io.halcyon.proto.v1.WatchEvent.Kind.PUT)
        .setKey(ByteString.copyFromUtf8("k"))
        .setValue(ByteString.copyFromUtf8("v" + timestamp))
        .setTimestamp(timestamp)
        .build();
  }

  /// Records its failures.
  private record Listener(Runnable onChange, BlockingQueue<Failure> failures)
      implements WatchListener {
    Listener(Runnable onChange) {
      this(onChange, new LinkedBlockingQueue<>());
    }

    @Override
    public void changed(WatchBatch batch) {
      onChange.run();
    }

    @Override
    public void failed(Failure failure) {
      failures.add(failure);
    }
  }

  @Test
  void aListenerThatThrowsIsToldThatItsWatchHasEnded() throws Exception {
    Listener listener =
        new Listener(() -> {
          throw new AssertionError("once");
        });
    Watch watch = client.watch(FROM_ONE, listener);
    opened().responses().onNext(response(3, 3));
    assertThat(listener.failures().poll(20, TimeUnit.SECONDS))
        .isEqualTo(
            new Failure.Internal("the watch's listener threw java.lang.AssertionError: once"));
    assertThat(watch.isClosed()).isTrue();
  }

  @Test
  void closingTheClientTellsTheListenersOfOpenWatches() throws Exception {
    Listener ofOpen = new Listener(() -> {});
    Listener ofClosed = new Listener(() -> {});
    Watch open = client.watch(FROM_ONE, ofOpen);
    client.watch(FROM_ONE, ofClosed).close();
    client.close();
    assertThat(ofOpen.failures().poll(20, TimeUnit.SECONDS))
        .isEqualTo(new Failure.Unavailable("the client is closed"));
    assertThat(ofClosed.failures()).isEmpty();
    assertThat(open.isClosed()).isTrue();
  }
}
