package io.halcyon.router.lease;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.StoredLock;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.watch.Cursor;
import io.halcyon.router.watch.Watch;
import io.halcyon.router.watch.WatchSink;
import io.halcyon.router.watch.WatchTarget;
import io.halcyon.router.watch.Watches;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Watches one lock's record for versions after a timestamp, on behalf of a blocking thread.
final class LockChanges implements WatchSink, AutoCloseable {
  private static final int BUFFERED_MAX = 2;

  private final BlockingQueue<WatchResponse> messages = new LinkedBlockingQueue<>();
  private final Purpose purpose;
  private final Watch watch;
  private volatile @Nullable Failure failure;

  LockChanges(Watches watches, ByteString name, long after, Purpose purpose) {
    this.purpose = purpose;
    ByteString key = ByteString.copyFrom(LeaseKeys.lock(name).bytes());
    watch = watches.open(WatchTarget.storedKey(key, Cursor.after(after)), this);
    watch.start();
  }

  /// Returns the next versions, in order; empty on timeout.
  List<StoredLock> poll(long nanos) {
    WatchResponse message;
    try {
      message = messages.poll(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"), e);
    }
    Failure ended = failure;
    if (ended != null) {
      throw new HalcyonException(ended);
    }
    if (message == null) {
      return List.of();
    }
    watch.wake();
    // A deletion has an empty value, which is the record of a free lock.
    return message.getEventsList().stream()
        .map(event -> Records.parse(StoredLock.parser(), event.getValue()))
        .toList();
  }

  @Override
  public Purpose purpose() {
    return purpose;
  }

  @Override
  public boolean ready() {
    return messages.size() < BUFFERED_MAX;
  }

  @Override
  public void send(WatchResponse message) {
    messages.add(message);
  }

  @Override
  public void end(Failure why) {
    failure = why;
    messages.add(WatchResponse.getDefaultInstance());
  }

  @Override
  public void close() {
    watch.cancel();
  }
}
