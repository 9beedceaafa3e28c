package io.halcyon.router.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.v1.BatchRequest;
import io.halcyon.proto.v1.ConditionalRequest;
import io.halcyon.proto.v1.IncrementRequest;
import io.halcyon.proto.v1.Write;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.Operation;
import io.halcyon.router.history.ProtectedTimestamps;
import io.halcyon.rpc.MessageElements;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Routes the operations that are encoded as protobuf calls. A call goes to one shard unchanged, is
/// split across shards if it only reads, or runs as a transaction. Thread-safe, stateless.
final class CallRouter {
  private final Dispatcher dispatcher;
  private final MultiShardWriter multiShardWriter;
  private final RequestIds ids;
  private final ProtectedTimestamps protectedTimestamps;
  private final ScanConfig config;

  CallRouter(
      Dispatcher dispatcher,
      MultiShardWriter multiShardWriter,
      RequestIds ids,
      ProtectedTimestamps protectedTimestamps,
      ScanConfig config) {
    this.dispatcher = dispatcher;
    this.multiShardWriter = multiShardWriter;
    this.ids = ids;
    this.protectedTimestamps = protectedTimestamps;
    this.config = config;
  }

  void submit(OpRequest request, KeyGuard guard, KvRequestHandler.AdmittedOperation admitted) {
    Call call;
    try {
      var _ =
          MessageElements.count(
              Call.getDescriptor(), request.buffer(), request.bodyOffset(), request.bodyLength());
      call = Call.parser().parseFrom(request.buffer(), request.bodyOffset(), request.bodyLength());
    } catch (InvalidProtocolBufferException e) {
      admitted.failed(new Failure.Invalid("call is not well-formed: " + e.getMessage()));
      return;
    }
    if (call.getKindCase() == Call.KindCase.KIND_NOT_SET) {
      admitted.failed(new Failure.Unsupported("unknown kind of call"));
      return;
    }
    boolean writes = request.kind() == OpKind.WRITE_CALL;
    if (writes != isWrite(call.getKindCase())) {
      admitted.failed(new Failure.Invalid(call.getKindCase() + " sent as " + request.kind()));
      return;
    }
    guard.authorize(
        () -> KeyAccessCollector.of(call),
        () -> run(call, guard.role(), admitted),
        admitted::failed);
  }

  private void run(Call call, long role, KvRequestHandler.AdmittedOperation admitted) {
    switch (call.getKindCase()) {
      case INCREMENT -> increment(call.getIncrement(), role, admitted);
      case BATCH -> batch(call.getBatch(), role, admitted);
      case CONDITIONAL -> conditional(call.getConditional(), role, admitted);
      case MULTI_GET -> {
        admitted.setOperationType(KvOperation.MULTI_GET);
        admitted.setKeys(call.getMultiGet().getKeysCount(), 0);
        Failure invalid = checkKeys(call.getMultiGet().getKeysList());
        if (invalid != null) {
          admitted.failed(invalid);
        } else {
          MultiGetRead read = new MultiGetRead(call.getMultiGet());
          new SplitCall(dispatcher, read, admitted.deadlineNanos, admitted).start();
        }
      }
      case SCAN -> {
        admitted.setOperationType(KvOperation.SCAN);
        new ScanCall(
                dispatcher,
                protectedTimestamps,
                config,
                call.getScan(),
                admitted.deadlineNanos,
                admitted)
            .start();
      }
      case SHARD_SCAN,
          SHARD_MULTI_GET,
          SHARD_EXPORT,
          SHARD_LOAD,
          SHARD_DROP,
          SHARD_FRAGMENT,
          SHARD_SIZE,
          KIND_NOT_SET ->
          admitted.failed(new Failure.Invalid(call.getKindCase() + " is not open to clients"));
    }
  }

  private static boolean isWrite(Call.KindCase kind) {
    return switch (kind) {
      case INCREMENT, BATCH, CONDITIONAL -> true;
      case MULTI_GET,
          SCAN,
          SHARD_SCAN,
          SHARD_MULTI_GET,
          SHARD_EXPORT,
          SHARD_LOAD,
          SHARD_DROP,
          SHARD_FRAGMENT,
          SHARD_SIZE,
          KIND_NOT_SET ->
          false;
    };
  }

  private void increment(
      IncrementRequest request, long role, KvRequestHandler.AdmittedOperation admitted) {
    admitted.setOperationType(KvOperation.INCREMENT);
    admitted.setKeys(1, 1);
    Failure invalid = KvLimits.key(request.getKey());
    if (invalid != null) {
      admitted.failed(invalid);
      return;
    }
    IncrementRequest.Builder named = request.toBuilder();
    if (RequestIds.isAbsent(request.getRequestId())) {
      named.setRequestId(ids.nextMessage());
    }
    byte[] body = Call.newBuilder().setIncrement(named).build().toByteArray();
    dispatcher.sendByToken(
        new Operation(OpKind.WRITE_CALL, body, 0, body.length, admitted.deadlineNanos, admitted)
            .boundTo(RequestFingerprint.of(role, RequestFingerprint.Kind.CALL, body)),
        StoredKey.token(request.getKey().toByteArray()));
  }

  private void batch(BatchRequest request, long role, KvRequestHandler.AdmittedOperation admitted) {
    admitted.setOperationType(KvOperation.BATCH);
    BatchRequest named =
        RequestIds.isAbsent(request.getRequestId())
            ? request.toBuilder().setRequestId(ids.nextMessage()).build()
            : request;
    atomic(new AtomicWrite.Batch(named), role, admitted);
  }

  private void conditional(
      ConditionalRequest request, long role, KvRequestHandler.AdmittedOperation admitted) {
    admitted.setOperationType(KvOperation.CONDITIONAL);
    ConditionalRequest named =
        RequestIds.isAbsent(request.getRequestId())
            ? request.toBuilder().setRequestId(ids.nextMessage()).build()
            : request;
    atomic(new AtomicWrite.Conditional(named), role, admitted);
  }

  private void atomic(
      AtomicWrite atomicWrite, long role, KvRequestHandler.AdmittedOperation admitted) {
    List<ByteString> keys = atomicWrite.keys();
    List<Write> writes = atomicWrite.writes();
    admitted.setKeys(keys.size() - writes.size(), writes.size());
    Failure invalid = checkKeys(keys);
    for (Write write : writes) {
      invalid = invalid == null ? checkWrite(write) : invalid;
    }
    if (invalid != null) {
      admitted.failed(invalid);
    } else {
      RequestFingerprint fingerprint =
          RequestFingerprint.of(
              role, RequestFingerprint.Kind.CALL, atomicWrite.call().toByteArray());
      new AtomicCall(
              dispatcher,
              multiShardWriter,
              atomicWrite,
              fingerprint,
              admitted.deadlineNanos,
              admitted)
          .start();
    }
  }

  private @Nullable Failure checkKeys(List<ByteString> keys) {
    if (keys.isEmpty()) {
      return new Failure.Invalid("a call needs at least one key");
    }
    if (keys.size() > config.keysMax()) {
      return new Failure.Invalid(
          "a call of " + keys.size() + " keys exceeds the limit of " + config.keysMax());
    }
    for (ByteString key : keys) {
      Failure invalid = KvLimits.key(key);
      if (invalid != null) {
        return invalid;
      }
    }
    return null;
  }

  private static @Nullable Failure checkWrite(Write write) {
    return switch (write.getKindCase()) {
      case PUT -> KvLimits.value(write.getPut().getValue().size());
      case DELETE, INCREMENT -> null;
      case KIND_NOT_SET -> new Failure.Invalid("a write must say what to do");
    };
  }
}
