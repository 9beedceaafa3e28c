package io.halcyon.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.halcyon.core.failure.Failure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A gRPC call with its {@link CallGuard}. After a bug, whatever the handler still sends is
/// dropped, and it sees a cancellation, so that it frees what it holds. Thread-safe.
final class GuardedCall<Q, A> extends SimpleForwardingServerCall<Q, A> implements CallGuard {
  private static final Logger log = LoggerFactory.getLogger(GuardedCall.class);

  @GuardedBy("this")
  private boolean closed;

  // Written under this object's lock.
  private volatile boolean broken;

  private GuardedCall(ServerCall<Q, A> call) {
    super(call);
  }

  /// Implements {@link io.grpc.ServerInterceptor}.
  static <Q, A> ServerCall.Listener<Q> start(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    GuardedCall<Q, A> guarded = new GuardedCall<>(call);
    GuardedCall<Q, A>.GuardedListener listener = guarded.new GuardedListener();
    guarded.run(() -> listener.target = next.startCall(guarded, headers));
    return listener;
  }

  @Override
  public synchronized void onBug(Throwable bug) {
    // gRPC throws this at a handler that responds to a cancelled call.
    boolean late =
        bug instanceof StatusRuntimeException thrown
            && thrown.getStatus().getCode() == Status.Code.CANCELLED
            && isCancelled();
    if (broken || late) {
      log.atDebug().setCause(bug).log("a handler failed after its call had ended");
      return;
    }
    Failure failure = Bugs.report(getMethodDescriptor().getFullMethodName(), bug);
    broken = true;
    if (!closed) {
      super.close(Failures.status(failure), Failures.trailers(failure));
    }
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!broken) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public synchronized void sendMessage(A message) {
    if (!broken) {
      super.sendMessage(message);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!broken) {
      super.close(status, trailers);
      closed = true;
    }
  }

  /// Owned by the call's event loop.
  private final class GuardedListener extends ServerCall.Listener<Q> {
    private ServerCall.Listener<Q> target = new ServerCall.Listener<>() {};

    @Override
    public void onMessage(Q message) {
      if (!broken) {
        run(() -> target.onMessage(message));
      }
    }

    @Override
    public void onHalfClose() {
      if (!broken) {
        run(target::onHalfClose);
      }
    }

    @Override
    public void onReady() {
      if (!broken) {
        run(target::onReady);
      }
    }

    @Override
    public void onCancel() {
      run(target::onCancel);
    }

    @Override
    public void onComplete() {
      run(broken ? target::onCancel : target::onComplete);
    }
  }
}
