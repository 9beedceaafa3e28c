package io.halcyon.client.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The stream of one SQL session, with blocking reads. Flow control bounds its queue: it requests
/// further messages only as the caller takes them. A slow reader thus applies backpressure to the
/// query.
///
/// Only one thread may call {@link #next}, {@link #hasNext} and {@link #awaitReady}. The other
/// methods are thread-safe.
public final class SqlStream implements AutoCloseable {
  private static final int WINDOW = 12;

  /// Asking for messages wakes the event loop, so it is done for several at once.
  private static final int MESSAGES_AT_ONCE = 8;

  /// What the stream yields: messages, then its end.
  public sealed interface Item {
    record Message(SqlResponse response) implements Item {}

    /// @param orderly whether the router completed every request that it had started
    record Ended(Failure failure, boolean orderly) implements Item {}
  }

  private final BlockingQueue<Item> items = new LinkedBlockingQueue<>();
  private final Object lock = new Object();

  @GuardedBy("lock")
  private @Nullable ClientCallStreamObserver<SqlRequest> call;

  @GuardedBy("lock")
  private @Nullable Failure ended;

  private final BooleanSupplier aged;

  /// The remaining responses of the last message. Owned by the reading thread, as is the count.
  private final Deque<SqlResponse> unpacked = new ArrayDeque<>();

  private int messagesTaken;

  SqlStream(BooleanSupplier aged) {
    this.aged = aged;
  }

  /// Returns whether the stream's connection no longer accepts new calls, for example because the
  /// router asked the client to reconnect.
  public boolean hasAged() {
    return aged.getAsBoolean();
  }

  /// Sends a request without blocking.
  ///
  /// @throws HalcyonException if the stream has ended, in which case nothing was sent
  public void send(SqlRequest request) {
    synchronized (lock) {
      Failure why = ended;
      if (why != null || call == null) {
        throw new HalcyonException(why == null ? new Failure.Unavailable("not open") : why);
      }
      call.onNext(request);
    }
  }

  /// Sends a request unless the stream has ended.
  public void offer(SqlRequest request) {
    synchronized (lock) {
      if (ended == null && call != null) {
        call.onNext(request);
      }
    }
  }

  /// Waits until the transport has room for a request, or the stream has ended.
  ///
  /// @return false if neither happened in time
  public boolean awaitReady(long timeoutNanos) throws InterruptedException {
    long began = SystemClock.INSTANCE.monotonicNanos();
    synchronized (lock) {
      while (ended == null && call != null && !call.isReady()) {
        long left = timeoutNanos - (SystemClock.INSTANCE.monotonicNanos() - began);
        if (left <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(lock, left);
      }
      return true;
    }
  }

  /// Returns whether it has ended.
  public boolean hasEnded() {
    synchronized (lock) {
      return ended != null;
    }
  }

  /// Waits for the next item. Once the stream has ended, every call returns the end item.
  ///
  /// @param timeoutNanos `Long.MAX_VALUE` for no timeout
  /// @return null if the wait timed out
  public @Nullable Item next(long timeoutNanos) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException(); // as the queue would, however the responses were packed
    }
    if (!unpacked.isEmpty()) {
      return new Item.Message(unpacked.removeFirst());
    }
    Item item =
        timeoutNanos == Long.MAX_VALUE
            ? items.take()
            : items.poll(timeoutNanos, TimeUnit.NANOSECONDS);
    if (item instanceof Item.Message message) {
      requestMore();
      unpacked.addAll(message.response().getEarlierList());
      unpacked.add(message.response());
      return new Item.Message(unpacked.removeFirst());
    }
    if (item != null) {
      items.add(item);
    }
    return item;
  }

  private void requestMore() {
    if (++messagesTaken == MESSAGES_AT_ONCE) {
      messagesTaken = 0;
      synchronized (lock) {
        if (call != null) {
          call.request(MESSAGES_AT_ONCE);
        }
      }
    }
  }

  /// Returns whether an item is available without waiting.
  public boolean hasNext() {
    return !unpacked.isEmpty() || !items.isEmpty();
  }

  /// Asks the router to end the stream, waits until it has, and closes the stream in any case.
  public void closeAndAwait(long timeoutNanos) {
    long until = SystemClock.INSTANCE.monotonicNanos() + timeoutNanos;
    try {
      synchronized (lock) {
        if (ended == null && call != null) {
          call.onCompleted();
        }
        for (long left = timeoutNanos;
            ended == null && left > 0;
            left = until - SystemClock.INSTANCE.monotonicNanos()) {
          TimeUnit.NANOSECONDS.timedWait(lock, left);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      close();
    }
  }

  /// Cancels the stream. The router cancels the running statement and rolls back. Idempotent.
  @Override
  public void close() {
    cancel(new Failure.Unavailable("the session is closed"));
  }

  /// Like [#close], with the failure that the reader sees.
  public void cancel(Failure why) {
    ClientCallStreamObserver<SqlRequest> current;
    synchronized (lock) {
      current = call;
    }
    end(why, false);
    if (current != null) {
      current.cancel(why.message(), null);
    }
  }

  private void end(Failure why, boolean orderly) {
    synchronized (lock) {
      if (ended != null) {
        return;
      }
      ended = why;
      lock.notifyAll();
    }
    items.add(new Item.Ended(why, orderly));
  }

  ClientResponseObserver<SqlRequest, SqlResponse> observer() {
    return new ClientResponseObserver<>() {
      @Override
      public void beforeStart(ClientCallStreamObserver<SqlRequest> stream) {
        stream.disableAutoRequestWithInitial(WINDOW);
        stream.setOnReadyHandler(() -> {
          synchronized (lock) {
            lock.notifyAll();
          }
        });
        synchronized (lock) {
          call = stream;
        }
      }

      @Override
      public void onNext(SqlResponse response) {
        items.add(new Item.Message(response));
      }

      @Override
      public void onError(Throwable thrown) {
        end(TransactionStream.failure(thrown, "SQL over gRPC"), false);
      }

      @Override
      public void onCompleted() {
        end(TransactionStream.ENDED, true);
      }
    };
  }
}
