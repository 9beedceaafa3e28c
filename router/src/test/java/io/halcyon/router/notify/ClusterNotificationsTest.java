package io.halcyon.router.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.internal.v1.WatchShardRequest;
import io.halcyon.router.fake.Harness;
import io.halcyon.router.watch.ShardStream;
import io.halcyon.router.watch.ShardStreams;
import io.halcyon.router.watch.WatchConfig;
import io.halcyon.router.watch.Watches;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.notify.Listener;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterNotificationsTest {
  private static final long NOW = 1_234_567;

  private final Harness harness = new Harness(3, 4);
  private final BlockingQueue<Stream> opened = new LinkedBlockingQueue<>();
  private final Watches watches =
      new Watches(
          harness.dispatcher,
          (_, request, listener) -> {
            Stream stream = new Stream(request, listener, new Semaphore(0));
            opened.add(stream);
            return stream;
          },
          () -> harness.loop,
          Harness.RETRY,
          WatchConfig.DEFAULT);
  private final ClusterNotifications notifications = new ClusterNotifications(watches, () -> NOW);
  private final Semaphore arrived = new Semaphore(0);

  private record Stream(
      WatchShardRequest request, ShardStreams.Listener listener, Semaphore cancelled)
      implements ShardStream {
    @Override
    public void request(int count) {}

    @Override
    public void cancel() {
      cancelled.release();
    }
  }

  @AfterEach
  void close() {
    harness.close();
  }

  private Listener listener() {
    return new Listener(DatabaseDescriptor.FIRST_ID, 1_000, arrived::release);
  }

  @Test
  void oneShardIsWatchedAsLongAsAnybodyListens() throws Exception {
    assertThat(watches.count()).isZero();
    Listener one = listener();
    Listener other = listener();
    notifications.subscribe(one);
    notifications.subscribe(other);
    Stream stream = opened.take();
    assertThat(stream.request().getAfterTimestamp()).isEqualTo(NOW);
    assertThat(watches.count()).isEqualTo(1);
    notifications.unsubscribe(one);
    notifications.unsubscribe(one);
    assertThat(stream.cancelled().availablePermits()).isZero();
    notifications.unsubscribe(other);
    stream.cancelled().acquire();
    assertThat(opened).isEmpty();
  }

  @Test
  void whoeverMayHaveMissedSomethingIsTold() throws Exception {
    Listener listener = listener();
    notifications.subscribe(listener);
    opened.take().listener().ended(new Failure.OutOfRange("the history is gone"));
    arrived.acquire();
    assertThatThrownBy(listener::next)
        .isInstanceOfSatisfying(
            SqlError.class,
            e -> {
              assertThat(e.sqlState()).isEqualTo(SqlState.ADMIN_SHUTDOWN);
              assertThat(e.detail()).contains("the history is gone");
            });
    // Who connects again hears what is notified from then on.
    notifications.subscribe(listener());
    assertThat(opened.take().request().getAfterTimestamp()).isEqualTo(NOW);
  }
}
