package io.halcyon.rpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.halcyon.rpc.memory.MessageMemoryPool;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Wraps the calls of selected methods in {@link BoundedCall}s. Thread-safe.
final class BoundedCalls extends ServerStreamTracer.Factory implements ServerInterceptor {
  private static final Context.Key<BoundedCall> CALL = Context.key("bounded call");
  private static final ServerStreamTracer UNTRACED = new ServerStreamTracer() {};

  private final EventLoops loops;
  private final MessageMemoryPool outgoing;
  private final MessageMemoryPool incoming;
  private final Predicate<String> methods;

  /// @param methods selects methods by their full names
  BoundedCalls(
      EventLoops loops,
      MessageMemoryPool outgoing,
      MessageMemoryPool incoming,
      Predicate<String> methods) {
    this.loops = loops;
    this.outgoing = outgoing;
    this.incoming = incoming;
    this.methods = methods;
  }

  /// Returns the call whose callback is running; null if there is none, or if it is not bounded.
  static @Nullable BoundedCall current() {
    return CALL.get();
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    if (!methods.test(method)) {
      return UNTRACED;
    }
    BoundedCall call = new BoundedCall(loops.here(), outgoing, incoming);
    return new ServerStreamTracer() {
      @Override
      public Context filterContext(Context context) {
        return call.resettable(context.withValue(CALL, call));
      }

      @Override
      public void inboundWireSize(long bytes) {
        call.onBytesReceived(bytes);
      }

      @Override
      public void inboundMessageRead(int number, long wireBytes, long bytes) {
        call.onMessageReceived();
      }
    };
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    BoundedCall bounded = CALL.get();
    return bounded == null ? next.startCall(call, headers) : bounded.start(call, headers, next);
  }
}
