package io.halcyon.router.rpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.halcyon.core.failure.Failure;
import io.halcyon.router.audit.Actor;
import io.halcyon.router.audit.AuditTrail;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.Failures;
import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.audit.AuditOutcome.Kind;
import io.halcyon.sql.error.SqlError;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A call with one request, which its service gets only when the attempt is in the audit trail. The
/// call's status is the outcome. Thread-safe.
final class AuditedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
  private final AuditTrail trail;
  private final CallPolicy policy;
  private final Actor actor;
  private final AtomicReference<@Nullable AuditAttempt> attempt = new AtomicReference<>();
  private volatile Map<String, String> details = Map.of();

  AuditedCall(ServerCall<Q, A> call, AuditTrail trail, CallPolicy policy, Actor actor) {
    super(call);
    this.trail = trail;
    this.policy = policy;
    this.actor = actor;
  }

  /// Starts the call. Only its event loop calls this.
  Listener<Q> start(Metadata headers, ServerCallHandler<Q, A> next, Executor loop) {
    return new HeldRequest(next.startCall(this, headers), loop);
  }

  @Override
  public void sendMessage(A message) {
    if (attempt.get() != null) {
      details = policy.ofResponse().apply(message);
      if (policy.recording() == CallPolicy.Recording.START) {
        end(AuditOutcome.SUCCEEDED);
      }
    }
    super.sendMessage(message);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    end(outcome(status.getCode()));
    super.close(status, trailers);
  }

  private void end(AuditOutcome outcome) {
    AuditAttempt open = attempt.getAndSet(null);
    if (open != null) {
      open.end(outcome, details);
    }
  }

  static AuditOutcome outcome(Status.Code code) {
    return switch (code) {
      case OK -> AuditOutcome.SUCCEEDED;
      case PERMISSION_DENIED, UNAUTHENTICATED -> new AuditOutcome(Kind.REFUSED, code.name());
      // A node may have made the change before the router lost it, or gave up waiting.
      case UNKNOWN, INTERNAL, CANCELLED, DEADLINE_EXCEEDED, UNAVAILABLE ->
          new AuditOutcome(Kind.UNKNOWN, code.name());
      default -> new AuditOutcome(Kind.FAILED, code.name());
    };
  }

  /// Holds the end of the request, at which a service begins to work. Owned by the event loop.
  private final class HeldRequest extends Listener<Q> {
    private final Listener<Q> service;
    private final Executor loop;
    private @Nullable Q request;
    private boolean over;

    HeldRequest(Listener<Q> service, Executor loop) {
      this.service = service;
      this.loop = loop;
    }

    @Override
    public void onMessage(Q message) {
      // gRPC refuses a call with a second request.
      request = message;
      service.onMessage(message);
    }

    @Override
    public void onHalfClose() {
      Q whole = request;
      if (whole == null) {
        service.onHalfClose();
        return;
      }
      Context context = Context.current();
      CallGuard.startThread(
          "halcyon-audited-call",
          () -> loop.execute(CallGuard.current().bind(context.wrap(record(whole)))));
    }

    /// Records the attempt, and returns the next step for the event loop. Blocks.
    private Runnable record(Q whole) {
      AuditEvent event = policy.ofRequest().apply(whole);
      try {
        AuditAttempt recorded =
            policy.recording() == CallPolicy.Recording.SERIES
                ? ConnectionAudit.of(AuditedCall.this).join(actor, event)
                : trail.attempt(actor, event);
        return () -> release(recorded);
      } catch (SqlError notWritten) {
        Failure failure = new Failure.Unavailable(notWritten.message());
        return () -> {
          if (!over) {
            close(Failures.status(failure), Failures.trailers(failure));
          }
        };
      }
    }

    private void release(AuditAttempt recorded) {
      attempt.set(recorded);
      if (over) {
        end(new AuditOutcome(Kind.FAILED, Status.Code.CANCELLED.name()));
      } else {
        service.onHalfClose();
      }
    }

    @Override
    public void onReady() {
      service.onReady();
    }

    @Override
    public void onCancel() {
      over = true;
      end(outcome(isCancelled() ? Status.Code.CANCELLED : Status.Code.INTERNAL));
      service.onCancel();
    }

    @Override
    public void onComplete() {
      over = true;
      end(AuditOutcome.UNKNOWN);
      service.onComplete();
    }
  }
}
