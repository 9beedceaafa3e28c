package io.halcyon.client.rpc;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A blocking reader of one call's response stream. Flow control bounds its queue: it requests
/// another message only when the caller takes one.
///
/// Only one thread may call {@link #next}. Any thread may call {@link #close}.
public final class ResponseStream<Q, A> implements AutoCloseable {
  private static final int WINDOW = 8;

  /// What the stream yields: messages, then its end.
  public sealed interface Item<A> {
    record Message<A>(A response) implements Item<A> {}

    record Ended<A>(Failure failure) implements Item<A> {}
  }

  private final BlockingQueue<Item<A>> items = new LinkedBlockingQueue<>();
  private volatile @Nullable ClientCallStreamObserver<Q> call;
  private volatile boolean closed;

  ResponseStream() {}

  /// Waits up to `timeout` for the next item.
  ///
  /// @return null if the wait timed out
  public @Nullable Item<A> next(Duration timeout) throws InterruptedException {
    Item<A> item = items.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    ClientCallStreamObserver<Q> current = call;
    if (item instanceof Item.Message<A> && current != null) {
      current.request(1);
    }
    return item;
  }

  /// Cancels the stream and unblocks {@link #next}.
  @Override
  public void close() {
    closed = true;
    ClientCallStreamObserver<Q> current = call;
    if (current != null) {
      current.cancel("stream closed", null);
    }
    items.add(new Item.Ended<>(new Failure.Unavailable("stream closed")));
  }

  /// gRPC reports a message over the client's limit with the code of an overload, but a retry would
  /// get the same message.
  private static Failure failure(Throwable thrown) {
    Failure failure = Failures.fromException(thrown);
    return failure instanceof Failure.Overloaded
            && failure.message().contains("exceeds maximum size")
        ? new Failure.Unsupported(
            "one transaction has changed more than the client accepts in a message: follow these keys with a change feed ("
                + failure.message()
                + ")")
        : failure;
  }

  ClientResponseObserver<Q, A> observer() {
    return new ClientResponseObserver<>() {
      @Override
      public void beforeStart(ClientCallStreamObserver<Q> stream) {
        stream.disableAutoRequestWithInitial(WINDOW);
        call = stream;
      }

      @Override
      public void onNext(A response) {
        if (!closed) {
          items.add(new Item.Message<>(response));
        }
      }

      @Override
      public void onError(Throwable thrown) {
        items.add(new Item.Ended<>(failure(thrown)));
      }

      @Override
      public void onCompleted() {
        items.add(new Item.Ended<>(new Failure.Unavailable("the router ended the stream")));
      }
    };
  }
}
