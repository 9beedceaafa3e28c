package io.halcyon.router.txn.kv;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.router.kv.Admission;
import io.halcyon.router.txn.Strand;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TransactionMetadata;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.sql.monitor.TenantUsage;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.record.Key;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Runs programs: whole transactions that arrive in one message. Thread-safe; never blocks.
public final class ProgramExecutor {
  private static final int REQUEST_BYTES = 64;

  private final Transactions transactions;
  private final TxnShardClient shards;
  private final Dispatcher dispatcher;
  private final Admission admission;
  private final ScheduledExecutorService timers;
  private final RestartBackoff backoff = new RestartBackoff();

  /// @param timers the event loop
  public ProgramExecutor(
      Transactions transactions,
      TxnShardClient shards,
      Dispatcher dispatcher,
      Admission admission,
      ScheduledExecutorService timers) {
    this.transactions = transactions;
    this.shards = shards;
    this.dispatcher = dispatcher;
    this.admission = admission;
    this.timers = timers;
  }

  /// The callback for a program's result. Called once, on an event loop or synchronously.
  public interface Reply {
    /// Returns the span of the request.
    default TraceSpan span() {
      return TraceSpan.NONE;
    }

    void onResponse(OneShotResponse response);

    void onFailure(Failure failure);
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
    int bytes = REQUEST_BYTES + request.getSerializedSize();
    Failure limited = guard.checkRateLimit();
    Failure early = limited == null ? dispatcher.checkWriteBacklog(bytes) : limited;
    Failure refused = early == null ? admission.admit(guard.tenant(), bytes) : early;
    TenantUsage usage = guard.usage();
    long startNanos = shards.nowNanos();
    if (refused != null) {
      usage.called(0, false);
      reply.onFailure(refused);
      return () -> {};
    }
    Reply released =
        new Reply() {
          @Override
          public TraceSpan span() {
            return reply.span();
          }

          @Override
          public void onResponse(OneShotResponse response) {
            admission.release(guard.tenant(), bytes);
            usage.called(shards.nowNanos() - startNanos, true);
            KeyCounts.charge(usage, request, response);
            reply.onResponse(response);
          }

          @Override
          public void onFailure(Failure failure) {
            admission.release(guard.tenant(), bytes);
            usage.called(shards.nowNanos() - startNanos, false);
            reply.onFailure(failure);
          }
        };
    try {
      ProgramCheck check = ProgramCheck.of(request);
      ProgramExecution.Program program =
          new ProgramExecution.Program(
              request.getStepsList(),
              TxnCommands.key(check.anchor()),
              true,
              check.effects(),
              request.hasRequestId(),
              TxnFingerprints.ofProgram(guard.role(), request));
      RequestId id =
          request.hasRequestId()
              ? BeginParameters.requestId(request.getRequestId())
              : transactions.nextRequestId();
      TransactionMetadata metadata =
          new TransactionMetadata(
              client,
              BeginParameters.label(request.getLabel()),
              ProgramExecution.isolation(),
              false);
      DeferredProgram later = new DeferredProgram();
      guard.authorize(
          () -> TxnKeyAccesses.of(request.getStepsList()),
          () ->
              shards.whenRingAvailable(
                  () -> {
                    try (var _ = CurrentTenant.enter(guard.tenant())) {
                      later.begun(begin(program, id, millis, metadata, released));
                    }
                  },
                  released::onFailure),
          released::onFailure);
      return later;
    } catch (HalcyonException invalid) {
      released.onFailure(invalid.failure());
      return () -> {};
    }
  }

  /// Runs a program that the router built. The caller is responsible for admission control.
  void run(
      List<OneShotStep> steps,
      ByteString anchor,
      boolean results,
      RequestId id,
      RequestFingerprint fingerprint,
      long millis,
      Reply reply) {
    ProgramExecution.Program program =
        new ProgramExecution.Program(
            steps, TxnCommands.key(anchor), results, true, true, fingerprint);
    TransactionMetadata metadata =
        new TransactionMetadata("", "", ProgramExecution.isolation(), false);
    begin(program, id, millis, metadata, reply);
  }

  private Running begin(
      ProgramExecution.Program program,
      RequestId id,
      long millis,
      TransactionMetadata metadata,
      Reply reply) {
    Key anchor = program.storesOutcome() ? program.anchor() : null;
    Coordinator.Start start =
        new Coordinator.Start(
            id, Transactions.nextCoordinator(), anchor, ProgramExecution.isolation(), 0);
    CoordinatorConfig settings = transactions.config().coordinator(0, 0, millis);
    TransactionDriver driver;
    try {
      driver = transactions.begin(new Strand(), settings, start, metadata);
    } catch (HalcyonException refused) {
      reply.onFailure(refused.failure());
      return () -> {};
    }
    ProgramExecution execution =
        new ProgramExecution(
            this, program, driver, dispatcher.pool().newReservation(CurrentTenant.get()), reply);
    execution.start();
    return execution::cancel;
  }

  /// Runs a program's next attempt on the event loop, after a backoff.
  ///
  /// @param restarts how often the program has restarted so far
  /// @return false if the router is shutting down
  boolean scheduleRestart(int restarts, Runnable attempt) {
    return LoopTimer.after(timers, backoff.nanos(restarts), attempt);
  }

  /// Returns the milliseconds left until a point of the monotonic clock, at least one.
  long millisUntil(long deadlineNanos) {
    return Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - shards.nowNanos()));
  }

  /// A program that may have to wait for a ring before it begins.
  private static final class DeferredProgram implements Running {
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
