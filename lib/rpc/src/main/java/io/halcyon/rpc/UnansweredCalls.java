package io.halcyon.rpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Moves a channel to a new connection when a call has missed its deadline on a silent one. gRPC's
/// keepalive takes 15 s. Calls in progress stay on the old connection, so a paused server loses
/// none.
///
/// Thread-safe.
final class UnansweredCalls implements ClientInterceptor {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

  /// A call with a shorter deadline may miss it on a healthy connection that was idle.
  private static final Duration WAIT_MIN = Duration.ofMillis(500);

  private volatile @Nullable ManagedChannel channel;
  private volatile long receivedNanos = SystemClock.INSTANCE.monotonicNanos();

  /// Sets the channel that this intercepts.
  void attach(ManagedChannel intercepted) {
    channel = intercepted;
  }

  /// Records that bytes have arrived on a connection of the channel.
  void onReceived() {
    receivedNanos = SystemClock.INSTANCE.monotonicNanos();
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    long startedNanos = SystemClock.INSTANCE.monotonicNanos();
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                  onDeadline(startedNanos);
                }
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }

  private void onDeadline(long startedNanos) {
    long now = SystemClock.INSTANCE.monotonicNanos();
    long waitedNanos = now - startedNanos;
    long limitNanos = Math.max(waitedNanos, SystemClock.INSTANCE.stretch(SILENCE_MAX.toNanos()));
    ManagedChannel current = channel;
    // A handshake in progress is left alone, or that with a slow server might never end.
    if (waitedNanos >= WAIT_MIN.toNanos()
        && now - receivedNanos >= limitNanos
        && current != null
        && current.getState(false) == ConnectivityState.READY) {
      current.enterIdle();
    }
  }
}
