package io.halcyon.router.transact;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestBinding;
import io.halcyon.core.id.RequestId;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.kv.Admission;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.record.Key;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs programs: whole transactions that arrive in one message. Thread-safe; never blocks.
public final class OneShots {
  private static final int REQUEST_BYTES = 64;

  private final Transactions transactions;

  public OneShots(Transactions transactions) {
    this.transactions = transactions;
  }

  /// The callback for a program's result. Called once, on an event loop or synchronously.
  public interface Reply {
    /// Returns the span of the request.
    default TraceSpan span() {
      return TraceSpan.NONE;
    }

    void answered(OneShotResponse response);

    void failed(Failure failure);
  }

  /// A handle to a running program.
  @FunctionalInterface
  public interface Running {
    /// Cancels the program because the client has left.
    void cancel();
  }

  /// Runs a client's program.
  ///
  /// @param millis the timeout; 0 if the client set none
  /// @param client `host:port`, for operators
  /// @param guard authorizes the key accesses of all branches of the program
  public Running execute(
      OneShotRequest request, long millis, String client, KeyGuard guard, Reply reply) {
    Admission admission = transactions.admission();
    int bytes = REQUEST_BYTES + request.getSerializedSize();
    Failure limited = guard.early();
    Failure early = limited == null ? transactions.dispatcher().refusalOfWrite(bytes) : limited;
    Failure refused = early == null ? admission.admit(bytes) : early;
    if (refused != null) {
      reply.failed(refused);
      return () -> {};
    }
    Reply released =
        new Reply() {
          @Override
          public TraceSpan span() {
            return reply.span();
          }

          @Override
          public void answered(OneShotResponse response) {
            admission.release(bytes);
            reply.answered(response);
          }

          @Override
          public void failed(Failure failure) {
            admission.release(bytes);
            reply.failed(failure);
          }
        };
    try {
      ProgramCheck check = ProgramCheck.of(request);
      OneShot.Program program =
          new OneShot.Program(
              request.getStepsList(),
              Statements.key(check.anchor()),
              true,
              check.effects(),
              request.hasRequestId(),
              Bindings.ofProgram(guard.role(), request));
      RequestId id =
          request.hasRequestId()
              ? Beginning.request(request.getRequestId())
              : transactions.nextRequest();
      Origin origin =
          new Origin(client, Beginning.label(request.getLabel()), OneShot.isolation(), false);
      Later later = new Later();
      guard.judge(
          () -> StatementUses.of(request.getStepsList()),
          () ->
              transactions.whenRouting(
                  () -> later.begun(begin(program, id, millis, origin, released)),
                  released::failed),
          released::failed);
      return later;
    } catch (HalcyonException invalid) {
      released.failed(invalid.failure());
      return () -> {};
    }
  }

  /// Runs a program that the router built. The caller is responsible for admission control.
  void run(
      List<OneShotStep> steps,
      ByteString anchor,
      boolean results,
      RequestId id,
      RequestBinding binding,
      long millis,
      Reply reply) {
    OneShot.Program program =
        new OneShot.Program(steps, Statements.key(anchor), results, true, true, binding);
    Origin origin = new Origin("", "", OneShot.isolation(), false);
    begin(program, id, millis, origin, reply);
  }

  private Running begin(
      OneShot.Program program, RequestId id, long millis, Origin origin, Reply reply) {
    Key anchor = program.remembered() ? program.anchor() : null;
    Coordinator.Start start =
        new Coordinator.Start(id, Transactions.nextCoordinator(), anchor, OneShot.isolation(), 0);
    CoordinatorConfig settings = transactions.config().coordinator(0, 0, millis);
    OneShot shot;
    try {
      shot = new OneShot(transactions, program, start, settings, origin, reply);
    } catch (HalcyonException refused) {
      reply.failed(refused.failure());
      return () -> {};
    }
    shot.start();
    return shot::cancel;
  }

  /// Returns the milliseconds left until a point of the monotonic clock, at least one.
  long millisUntil(long deadlineNanos) {
    return Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - transactions.nanos()));
  }

  /// A program that may have to wait for a ring before it begins.
  private static final class Later implements Running {
    private Running begun = () -> {};
    private boolean cancelled;

    void begun(Running running) {
      synchronized (this) {
        if (!cancelled) {
          begun = running;
          return;
        }
      }
      running.cancel();
    }

    @Override
    public void cancel() {
      Running running;
      synchronized (this) {
        cancelled = true;
        running = begun;
      }
      running.cancel();
    }
  }
}
