package io.halcyon.router.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.fake.FakeShardStreams;
import io.halcyon.router.fake.Harness;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class WatchResumptionTest {
  private static final WatchConfig IMPATIENT =
      new WatchConfig(10, 10, 64 << 10, 1 << 10, Duration.ofMillis(100));

  private final Harness harness = new Harness(3, 4);
  private final FakeShardStreams streams = new FakeShardStreams(harness.cluster, harness.loop);
  private final long start = harness.cluster.now();
  private final List<WatchEvent> events = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Failure> end = new CompletableFuture<>();
  private volatile int wanted = 1;

  @AfterEach
  void close() {
    harness.close();
  }

  private void watch(ShardStreams shards, boolean internal) {
    WatchSink sink =
        new WatchSink() {
          @Override
          public Purpose purpose() {
            return Purpose.SQL;
          }

          @Override
          public boolean isInternal() {
            return internal;
          }

          @Override
          public boolean resumesAfter(Failure failure) {
            return true;
          }

          @Override
          public boolean ready() {
            return events.size() < wanted;
          }

          @Override
          public void send(WatchResponse message) {
            events.addAll(message.getEventsList());
          }

          @Override
          public void end(Failure failure) {
            end.complete(failure);
          }
        };
    ByteString key = ByteString.copyFrom(Harness.key("k"));
    new Watches(harness.dispatcher, shards, () -> harness.loop, Harness.RETRY, IMPATIENT)
        .open(WatchTarget.storedKey(key, Cursor.after(start)), sink)
        .start();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPausedConsumerOccupiesNoShardAndMissesNothing(boolean internal) {
    watch(streams, internal);
    harness.put("k", "1").body();
    Eventually.holds("the first change arrives", () -> events.size() == 1);
    harness.put("k", "2").body();
    Eventually.holds("the streams are closed", () -> streams.openCount() == 0);
    harness.put("k", "3").body();

    wanted = 4;

    Eventually.holds("the other changes arrive", () -> events.size() >= 3);
    assertThat(events).isEqualTo(harness.cluster.changes(start));
    assertThat(end).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itEndsAfterTenRestartsWithoutAMessage(boolean internal) {
    Failure refusal = new Failure.Invalid("refused");
    AtomicInteger opened = new AtomicInteger();

    watch(
        (address, request, listener) -> {
          opened.incrementAndGet();
          listener.ended(refusal);
          return streams.open(address, request, listener);
        },
        internal);

    assertThat(end.join()).isEqualTo(refusal);
    assertThat(opened).hasValue(11);
  }
}
