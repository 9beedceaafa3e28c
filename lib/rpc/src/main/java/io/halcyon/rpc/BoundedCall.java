package io.halcyon.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accounts for the transport memory of one call, because gRPC has no limit across calls.
///
/// | memory | when the pool is full |
/// |---|---|
/// | outgoing messages that are still buffered | other calls wait; if the peer stops reading for long, the call is reset |
/// | a partially received message | the call fails with `Overloaded`; its service sees a cancellation |
/// | the decoded elements of a call's only request, until the call ends | the same |
///
/// Thread-safe. The state of incoming messages is owned by the call's event loop.
final class BoundedCall {
  private static final Logger log = LoggerFactory.getLogger(BoundedCall.class);
  private static final Failure NO_MEMORY =
      new Failure.Overloaded(
          "too many large messages are arriving at once: send fewer at a time",
          Duration.ofMillis(100));

  private static final long AHEAD_TIMES = 7;
  private static final long AHEAD_BYTES_MAX = 1 << 20;

  /// The size of a decoded element. Like the bytes of a message, it takes a multiple to process.
  private static final int ELEMENT_BYTES = 32;

  private static final int PROCESSING_TIMES = 4;

  private final Executor loop;
  private final MessageReservation outgoing;
  private final MessageReservation incoming;
  private final MessageReservation decoded;
  private volatile Context.@Nullable CancellableContext context;
  private long arrivingBytes;
  private long reservedBytes;
  private int elementBytes;
  private boolean checkScheduled;
  private volatile boolean refused;
  private volatile boolean dropsRequests;

  @GuardedBy("this")
  private @Nullable ServerCall<?, ?> started;

  @GuardedBy("this")
  private boolean closed;

  @GuardedBy("this")
  private long unsentBytes;

  BoundedCall(Executor loop, MessageMemoryPool outgoing, MessageMemoryPool incoming) {
    this.loop = loop;
    this.outgoing = outgoing.newReservation();
    this.incoming = incoming.newReservation();
    this.decoded = incoming.newReservation();
  }

  /// Returns the cancellable parent for the call's context.
  Context resettable(Context outer) {
    Context.CancellableContext made = outer.withCancellation();
    context = made;
    return made;
  }

  /// Resets the stream. A status would queue behind the data that the peer does not read. The only
  /// way for a gRPC server to drop that data is a context that has timed out.
  private void reset() {
    Context.CancellableContext own = context;
    if (own != null) {
      own.cancel(new TimeoutException("the call was canceled to free memory"));
    }
  }

  private void evict() {
    log.atWarn().log("a call was reset: its peer has stalled, and others need the memory");
    reset();
  }

  /// Accounts for more received bytes of a message.
  void onBytesReceived(long bytes) {
    arrivingBytes += bytes;
    if (!tryReserve() && !checkScheduled) {
      // Defer the decision, because the rest of the message may be in the same read.
      checkScheduled = true;
      loop.execute(this::rejectUnlessReserved);
    }
  }

  /// Reserves memory for the partial message if it needs any; returns whether that succeeded.
  private boolean tryReserve() {
    if (arrivingBytes <= MessageMemoryPool.SMALL_BYTES) {
      return true;
    }
    if (arrivingBytes > reservedBytes) {
      // gRPC does not report the message's length. Reserving ahead rejects oversized messages
      // early. That matters because their bytes stay in memory as long as they share buffers with
      // other messages.
      long expected = arrivingBytes + Math.min(AHEAD_TIMES * arrivingBytes, AHEAD_BYTES_MAX);
      if (!incoming.tryReserveUnqueued(expected - reservedBytes)) {
        return false;
      }
      reservedBytes = expected;
    }
    incoming.markProgress();
    incoming.markStalled(this::evict);
    return true;
  }

  private void rejectUnlessReserved() {
    checkScheduled = false;
    // Without the reset, the client would still send the rest.
    if (!tryReserve() && refuse(NO_MEMORY)) {
      reset();
    }
  }

  /// Releases the reservation of a message that has arrived completely.
  void onMessageReceived() {
    if (reservedBytes > 0) {
      incoming.markProgress();
      incoming.shrinkTo(0);
    }
    arrivingBytes = 0;
    reservedBytes = 0;
  }

  /// Returns whether a message of so many elements may be decoded; if not, the call has ended. The
  /// service of a stream knows how long it keeps each message, and so accounts for it itself.
  synchronized boolean admit(long elements) {
    long bytes = elements * ELEMENT_BYTES;
    elementBytes = (int) Math.min(bytes, 1 << 30);
    if (bytes > MessageMemoryPool.SMALL_BYTES
        && started != null
        && started.getMethodDescriptor().getType().clientSendsOneMessage()
        && !decoded.tryReserveUnqueued(PROCESSING_TIMES * bytes)) {
      refuse(NO_MEMORY);
    }
    return !dropsRequests;
  }

  /// Returns the size of the latest message's elements.
  int elementBytes() {
    return elementBytes;
  }

  /// Ends the call, and passes no further message to its service. Returns false if it was not open.
  synchronized boolean refuse(Failure failure) {
    incoming.close();
    if (started == null) {
      return false;
    }
    dropsRequests = true;
    if (closed) {
      return false;
    }
    refused = true;
    closed = true;
    started.close(Failures.status(failure), Failures.trailers(failure));
    return true;
  }

  <Q, A> ServerCall.Listener<Q> start(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    synchronized (this) {
      started = call;
    }
    Context.current()
        .addListener(
            ignored -> {
              outgoing.close();
              incoming.close();
              decoded.close();
            },
            Runnable::run);
    return new CallListener<>(next.startCall(new AccountedCall<>(call), headers), call);
  }

  private static long size(Object message) {
    if (message instanceof MessageLite proto) {
      return proto.getSerializedSize();
    }
    if (message instanceof byte[] frame) {
      return frame.length;
    }
    return 0;
  }

  private final class AccountedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    AccountedCall(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void sendHeaders(Metadata headers) {
      synchronized (BoundedCall.this) {
        if (!refused) {
          super.sendHeaders(headers);
        }
      }
    }

    @Override
    public void sendMessage(A message) {
      synchronized (BoundedCall.this) {
        if (refused) {
          return;
        }
        super.sendMessage(message);
        // A call's single response is not passed to the transport until the call closes.
        if (isReady() && !getMethodDescriptor().getType().serverSendsOneMessage()) {
          return;
        }
        long before = unsentBytes;
        unsentBytes += size(message);
        if (unsentBytes > MessageMemoryPool.SMALL_BYTES) {
          outgoing.forceReserve(
              before > MessageMemoryPool.SMALL_BYTES ? unsentBytes - before : unsentBytes);
          outgoing.markStalled(BoundedCall.this::evict);
        }
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      synchronized (BoundedCall.this) {
        if (!refused) {
          closed = true;
          super.close(status, trailers);
        }
      }
    }
  }

  private final class CallListener<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;

    CallListener(ServerCall.Listener<Q> listener, ServerCall<Q, ?> call) {
      super(listener);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      if (!dropsRequests) {
        super.onMessage(message);
      }
    }

    @Override
    public void onHalfClose() {
      if (!dropsRequests) {
        super.onHalfClose();
      }
    }

    @Override
    public void onReady() {
      synchronized (BoundedCall.this) {
        if (unsentBytes > 0 && call.isReady()) {
          unsentBytes = 0;
          outgoing.markProgress();
          outgoing.shrinkTo(0);
        }
      }
      super.onReady();
    }

    @Override
    public void onComplete() {
      if (refused) {
        super.onCancel();
      } else {
        super.onComplete();
      }
    }
  }
}
