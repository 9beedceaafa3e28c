package io.halcyon.router.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.wire.MalformedFrameException;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.v1.BatchRequest;
import io.halcyon.proto.v1.BatchResponse;
import io.halcyon.proto.v1.ConditionalRequest;
import io.halcyon.proto.v1.ConditionalResponse;
import io.halcyon.proto.v1.CountRequest;
import io.halcyon.proto.v1.CountResponse;
import io.halcyon.proto.v1.DeleteRangeRequest;
import io.halcyon.proto.v1.DeleteRangeResponse;
import io.halcyon.proto.v1.DeleteRequest;
import io.halcyon.proto.v1.DeleteResponse;
import io.halcyon.proto.v1.GetRequest;
import io.halcyon.proto.v1.GetResponse;
import io.halcyon.proto.v1.IncrementRequest;
import io.halcyon.proto.v1.IncrementResponse;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.KvGrpc;
import io.halcyon.proto.v1.MultiGetRequest;
import io.halcyon.proto.v1.MultiGetResponse;
import io.halcyon.proto.v1.PutRequest;
import io.halcyon.proto.v1.PutResponse;
import io.halcyon.proto.v1.ScanRequest;
import io.halcyon.proto.v1.ScanResponse;
import io.halcyon.proto.v1.WatchRangeRequest;
import io.halcyon.proto.v1.WatchRequest;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.kv.KvRequestHandler;
import io.halcyon.router.kv.UserKeys;
import io.halcyon.router.lease.KeyOperations;
import io.halcyon.router.watch.StreamStart;
import io.halcyon.router.watch.Watch;
import io.halcyon.router.watch.WatchTarget;
import io.halcyon.router.watch.Watches;
import io.halcyon.rpc.Failures;
import java.util.function.Supplier;

/// The public key-value service, except for its batching stream. It converts each unary call into
/// the operation that the stream would carry. Runs on event loops; never blocks.
final class KvService extends KvGrpc.KvImplBase {
  private final UnaryCalls calls;
  private final Watches watches;
  private final Access access;
  private final BlockingCalls blocking;
  private final KeyOperations operations;

  KvService(
      KvRequestHandler kvHandler,
      Watches watches,
      Access access,
      BlockingCalls blocking,
      KeyOperations operations) {
    this.blocking = blocking;
    this.operations = operations;
    this.calls = new UnaryCalls(kvHandler, access);
    this.watches = watches;
    this.access = access;
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> observer) {
    calls.run(
        OpKind.GET,
        () ->
            OpBodyCodec.get(
                UserKeys.stored(request.getKey()).toByteArray(),
                request.getOptions().getAtTimestamp(),
                Math.clamp(request.getOptions().getMaxStalenessMillis(), -1, Integer.MAX_VALUE)),
        body -> getResponse(request.getKey(), body),
        observer);
  }

  private static GetResponse getResponse(ByteString key, byte[] body) {
    GetResponse.Builder response =
        GetResponse.newBuilder().setReadTimestamp(OpBodyCodec.longAt(body, 0));
    long version = OpBodyCodec.longAt(body, 8);
    if (version != 0) {
      int header = OpBodyCodec.GET_RESULT_HEADER;
      response.setFound(
          KeyValue.newBuilder()
              .setKey(key)
              .setValue(UnsafeByteOperations.unsafeWrap(body, header, body.length - header))
              .setTimestamp(version)
              .setExpiresAtMillis(OpBodyCodec.longAt(body, 16)));
    }
    return response.build();
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> observer) {
    if (request.getLease() != 0 || request.hasFence() || request.getReturnPrevious()) {
      blocking.unary(request, () -> KeyOperations.uses(request), operations::put, observer);
      return;
    }
    calls.run(
        OpKind.PUT,
        () ->
            OpBodyCodec.put(
                UserKeys.stored(request.getKey()).toByteArray(),
                request.getValue().toByteArray(),
                request.getTtlMillis(),
                id(request.getRequestId())),
        body -> PutResponse.newBuilder().setTimestamp(OpBodyCodec.longAt(body, 0)).build(),
        observer);
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<DeleteResponse> observer) {
    if (request.hasFence() || request.getReturnPrevious()) {
      blocking.unary(request, () -> KeyOperations.uses(request), operations::delete, observer);
      return;
    }
    calls.run(
        OpKind.DELETE,
        () ->
            OpBodyCodec.delete(
                UserKeys.stored(request.getKey()).toByteArray(), id(request.getRequestId())),
        KvService::deleteResponse,
        observer);
  }

  private static DeleteResponse deleteResponse(byte[] body) {
    if (body.length < 9) {
      throw new MalformedFrameException("answer to a delete of " + body.length + " bytes");
    }
    return DeleteResponse.newBuilder()
        .setTimestamp(OpBodyCodec.longAt(body, 0))
        .setExisted(body[8] != 0)
        .build();
  }

  // All zero if the client sent no id; the request handler then assigns one.
  private static RequestId id(io.halcyon.proto.v1.RequestId id) {
    return new RequestId(id.getSession(), id.getSequence(), id.getCreatedMillis());
  }

  @Override
  public void increment(IncrementRequest request, StreamObserver<IncrementResponse> observer) {
    calls.call(
        OpKind.WRITE_CALL,
        () -> Call.newBuilder().setIncrement(UserKeys.stored(request)).build(),
        result -> result.getIncrement(),
        observer);
  }

  @Override
  public void multiGet(MultiGetRequest request, StreamObserver<MultiGetResponse> observer) {
    calls.call(
        OpKind.READ_CALL,
        () -> Call.newBuilder().setMultiGet(UserKeys.stored(request)).build(),
        result -> UserKeys.user(result.getMultiGet()),
        observer);
  }

  @Override
  public void batch(BatchRequest request, StreamObserver<BatchResponse> observer) {
    calls.call(
        OpKind.WRITE_CALL,
        () -> Call.newBuilder().setBatch(UserKeys.stored(request)).build(),
        result -> result.getBatch(),
        observer);
  }

  @Override
  public void conditional(
      ConditionalRequest request, StreamObserver<ConditionalResponse> observer) {
    calls.call(
        OpKind.WRITE_CALL,
        () -> Call.newBuilder().setConditional(UserKeys.stored(request)).build(),
        result -> UserKeys.user(result.getConditional()),
        observer);
  }

  @Override
  public void scan(ScanRequest request, StreamObserver<ScanResponse> observer) {
    calls.call(
        OpKind.READ_CALL,
        () -> Call.newBuilder().setScan(UserKeys.stored(request)).build(),
        result -> UserKeys.user(result.getScan()),
        observer);
  }

  @Override
  public void deleteRange(
      DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
    blocking.unary(request, () -> KeyOperations.uses(request), operations::deleteRange, observer);
  }

  @Override
  public void count(CountRequest request, StreamObserver<CountResponse> observer) {
    blocking.unary(request, () -> KeyOperations.uses(request), operations::count, observer);
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchResponse> observer) {
    watch(() -> WatchTarget.of(request), request.getClusterId(), observer);
  }

  @Override
  public void watchRange(WatchRangeRequest request, StreamObserver<WatchResponse> observer) {
    watch(() -> WatchTarget.of(request), request.getClusterId(), observer);
  }

  private void watch(
      Supplier<WatchTarget> request, String clusterId, StreamObserver<WatchResponse> observer) {
    if (!(observer instanceof ServerCallStreamObserver<WatchResponse> call)) {
      observer.onError(Failures.exception(new Failure.Internal("not a server call")));
      return;
    }
    try {
      KeyGuard guard = access.guard(AuthInterceptor.caller());
      WatchTarget target = request.get();
      StreamStart start = new StreamStart(target.after().resolved(), clusterId);
      Watch watch =
          watches.open(target, new ObserverSink(call, guard, target, start, watches::cluster));
      call.setOnReadyHandler(watch::wake);
      call.setOnCancelHandler(watch::cancel);
      guard.authorize(target::keyAccesses, watch::start, watch::end);
    } catch (HalcyonException e) {
      observer.onError(Failures.exception(e.failure()));
    }
  }
}
