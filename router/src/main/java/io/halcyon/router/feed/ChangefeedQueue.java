package io.halcyon.router.feed;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.watch.WatchSink;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The queue of messages from a watch to its change feed. It is bounded, because the watch checks
/// {@link #ready} before it sends. Thread-safe.
final class ChangefeedQueue implements WatchSink {
  private static final int MESSAGES_MAX = 4;
  private static final int BYTES_MAX = 1 << 20;

  private sealed interface Item {
    record Message(WatchResponse response) implements Item {}

    record Ended(Failure failure) implements Item {}
  }

  private final BlockingQueue<Item> items = new LinkedBlockingQueue<>();
  private final MessageReservation reservation;
  private final Purpose purpose;

  /// The total size of the large messages that have not been processed yet.
  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private boolean closed;

  /// @param reservation the reservation for large messages; nothing else may use it until {@link
  ///   #close}
  ChangefeedQueue(MessageReservation reservation, Purpose purpose) {
    this.reservation = reservation;
    this.purpose = purpose;
  }

  @Override
  public Purpose purpose() {
    return purpose;
  }

  /// A watch is overloaded when its consumer is slow, which a feed may be for any time.
  @Override
  public boolean resumesAfter(Failure failure) {
    return failure instanceof Failure.Overloaded;
  }

  @Override
  public synchronized boolean ready() {
    return items.size() < MESSAGES_MAX && bytes < BYTES_MAX;
  }

  @Override
  public synchronized void send(WatchResponse message) {
    if (!closed) {
      count(size(message));
      items.add(new Item.Message(message));
    }
  }

  /// Releases the memory of a message that has been processed.
  synchronized void release(WatchResponse message) {
    count(-size(message));
  }

  @GuardedBy("this")
  private void count(long more) {
    bytes += more;
    if (more > 0) {
      reservation.forceReserve(more);
    } else if (more < 0) {
      reservation.shrinkTo(bytes);
    }
  }

  private static long size(WatchResponse message) {
    return message.getSerializedSize() > MessageMemoryPool.SMALL_BYTES
        ? message.getSerializedSize()
        : 0;
  }

  /// Discards the queued messages and accepts no more.
  synchronized void close() {
    closed = true;
    items.clear();
    count(-bytes);
  }

  @Override
  public void end(Failure failure) {
    items.add(new Item.Ended(failure));
  }

  /// Waits for the next message.
  ///
  /// @throws HalcyonException if the watch has ended
  WatchResponse next() {
    try {
      return message(items.take());
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /// Like {@link #next}; returns null after the timeout.
  @Nullable WatchResponse poll(Duration timeout) {
    try {
      Item item = items.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
      return item == null ? null : message(item);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static WatchResponse message(Item item) {
    return switch (item) {
      case Item.Message(WatchResponse message) -> message;
      case Item.Ended(Failure failure) -> throw new HalcyonException(failure);
    };
  }

  private static HalcyonException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new HalcyonException(new Failure.Unavailable("interrupted"), cause);
  }
}
