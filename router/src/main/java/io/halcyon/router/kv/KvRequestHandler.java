package io.halcyon.router.kv;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.Staleness;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.dispatch.Completion;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.Operation;
import io.halcyon.router.history.ProtectedTimestamps;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.sql.monitor.TenantUsage;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The entry point of every key-value operation, from the batching stream and from unary calls. It
/// validates the operation, admits or sheds it, sends it to its shard, and records its metrics.
///
/// Keys are stored keys throughout, also inside calls. Thread-safe; runs on event loops and never
/// blocks. The bodies of reads are forwarded as slices of the received frame. A write is copied
/// once, to prepend its request fingerprint.
public final class KvRequestHandler {
  private static final int OPERATION_BYTES = 64;

  private final Dispatcher dispatcher;
  private final Admission admission;
  private final CallRouter calls;
  private final RequestIds ids;
  private final KvConfig config;
  private final KvEvents events;

  public KvRequestHandler(
      Dispatcher dispatcher,
      MultiShardWriter multiShardWriter,
      Admission admission,
      ProtectedTimestamps protectedTimestamps,
      PhysicalClock clock,
      KvConfig config,
      KvEvents events) {
    this.dispatcher = dispatcher;
    this.admission = admission;
    this.ids = new RequestIds(clock);
    this.calls =
        new CallRouter(dispatcher, multiShardWriter, ids, protectedTimestamps, config.scan());
    this.config = config;
    this.events = events;
  }

  /// Serves one operation. `completion` is called exactly once, synchronously or later.
  ///
  /// @param guard authorizes the client's key accesses
  public void submit(OpRequest request, KeyGuard guard, Completion completion) {
    AdmittedOperation admitted = new AdmittedOperation(request, guard, completion);
    Failure rateLimited = guard.checkRateLimit();
    Failure refused =
        rateLimited == null ? admission.admit(admitted.tenant, admitted.size) : rateLimited;
    if (refused != null) {
      events.failed(admitted.operation, refused, 0);
      admitted.usage.called(0, false);
      completion.failed(refused);
      return;
    }
    switch (request.kind()) {
      case GET, PUT, DELETE -> submitPoint(request, guard, admitted);
      case READ_CALL, WRITE_CALL -> calls.submit(request, guard, admitted);
      case TXN_CALL, BOUND_WRITE, FOLLOWER_READ ->
          admitted.failed(new Failure.Invalid(request.kind() + " is not open to clients"));
    }
  }

  private void submitPoint(OpRequest request, KeyGuard guard, AdmittedOperation admitted) {
    Failure invalid = KvLimits.key(request.buffer(), request.keyOffset(), request.keyLength());
    if (invalid == null) {
      invalid = checkNumbers(request);
    }
    if (invalid != null) {
      admitted.failed(invalid);
      return;
    }
    admitted.setKeys(request.kind().writes() ? 0 : 1, request.kind().writes() ? 1 : 0);
    guard.authorize(
        () -> KeyAccessCollector.ofPoint(request),
        () -> send(request, guard.role(), admitted),
        admitted::failed);
  }

  private void send(OpRequest request, long role, AdmittedOperation admitted) {
    long token = StoredKey.token(request.buffer(), request.keyOffset(), request.keyLength());
    Operation operation = operation(request, admitted);
    if (request.kind() == OpKind.GET && Staleness.ageMaxMillis(request.maxStalenessMillis()) > 0) {
      operation.fromAnyReplica();
    }
    if (request.kind().writes()) {
      RequestFingerprint.Kind kind =
          request.kind() == OpKind.PUT
              ? RequestFingerprint.Kind.PUT
              : RequestFingerprint.Kind.DELETE;
      operation.boundTo(
          RequestFingerprint.of(
              role, kind, request.buffer(), request.bodyOffset(), request.bodyLength()));
    }
    dispatcher.sendByToken(operation, token);
  }

  private static @Nullable Failure checkNumbers(OpRequest request) {
    return switch (request.kind()) {
      case GET ->
          request.readAt() < 0 || request.maxStalenessMillis() < 0
              ? new Failure.Invalid("a timestamp or staleness must not be negative")
              : null;
      case PUT ->
          request.ttlMillis() < 0
              ? new Failure.Invalid("a time to live must not be negative")
              : KvLimits.value(request.valueLength());
      case DELETE, READ_CALL, WRITE_CALL, TXN_CALL, BOUND_WRITE, FOLLOWER_READ -> null;
    };
  }

  private Operation operation(OpRequest request, AdmittedOperation admitted) {
    if (request.kind().writes() && RequestIds.isAbsent(request.requestId())) {
      RequestId id = ids.next();
      byte[] body = request.body();
      ByteBuffer.wrap(body)
          .putLong(id.session())
          .putLong(id.sequence())
          .putLong(id.createdMillis());
      return new Operation(request.kind(), body, 0, body.length, admitted.deadlineNanos, admitted);
    }
    return new Operation(
        request.kind(),
        request.buffer(),
        request.bodyOffset(),
        request.bodyLength(),
        admitted.deadlineNanos,
        admitted);
  }

  /// The completion of an admitted operation. It releases the admission and records the metrics.
  final class AdmittedOperation implements Completion {
    final long startNanos = dispatcher.nowNanos();
    final long deadlineNanos;
    final int size;
    private final Completion completion;
    private final @Nullable MessageReservation reservation;
    private final Tenant tenant;
    private final TenantUsage usage;
    private KvOperation operation;
    private int keysRead;
    private int keysWritten;

    AdmittedOperation(OpRequest request, KeyGuard guard, Completion completion) {
      this.tenant = guard.tenant();
      this.usage = guard.usage();
      this.completion = completion;
      this.reservation = request.kind().writes() ? null : dispatcher.pool().newReservation(tenant);
      this.size = OPERATION_BYTES + request.bodyLength();
      this.deadlineNanos = startNanos + config.deadlineNanos(request.deadlineMillis());
      this.operation =
          switch (request.kind()) {
            case GET -> KvOperation.GET;
            case PUT -> KvOperation.PUT;
            case DELETE -> KvOperation.DELETE;
            case READ_CALL -> KvOperation.MULTI_GET;
            case WRITE_CALL, TXN_CALL, BOUND_WRITE, FOLLOWER_READ -> KvOperation.BATCH;
          };
    }

    /// Encodes a read for a node, which queues it by its tenant.
    byte[] encodeRead(Call read) {
      return dispatcher.tenants().tag(read.toByteArray(), tenant);
    }

    /// Sets the operation type for metrics, once the call is parsed.
    void setOperationType(KvOperation call) {
      operation = call;
    }

    /// Sets the numbers of keys that are charged to the tenant if the operation succeeds.
    void setKeys(int read, int written) {
      keysRead = read;
      keysWritten = written;
    }

    @Override
    public void ok(byte[] body) {
      admission.release(tenant, size);
      long nanos = dispatcher.nowNanos() - startNanos;
      events.completed(operation, nanos);
      usage.called(nanos, true);
      usage.read(keysRead);
      usage.wrote(keysWritten);
      // From here on, the transport to the client reserves its own memory for the response.
      completion.ok(body);
      releaseMemory();
    }

    @Override
    public void failed(Failure failure) {
      admission.release(tenant, size);
      long nanos = dispatcher.nowNanos() - startNanos;
      events.failed(operation, failure, nanos);
      usage.called(nanos, false);
      completion.failed(failure);
      releaseMemory();
    }

    @Override
    public TraceSpan span() {
      return completion.span();
    }

    @Override
    public @Nullable MessageReservation reservation() {
      return reservation;
    }

    /// A write continues after its client has left, because a retry may ask for its outcome.
    @Override
    public boolean isWanted() {
      return reservation == null || completion.isWanted();
    }

    private void releaseMemory() {
      if (reservation != null) {
        reservation.close();
      }
    }
  }
}
