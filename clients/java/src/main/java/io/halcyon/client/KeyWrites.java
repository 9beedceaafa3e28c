package io.halcyon.client;

import com.google.protobuf.ByteString;
import io.halcyon.client.rpc.UnaryMethod;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import io.halcyon.proto.v1.DeleteRangeRequest;
import io.halcyon.proto.v1.DeleteRangeResponse;
import io.halcyon.proto.v1.DeleteRequest;
import io.halcyon.proto.v1.DeleteResponse;
import io.halcyon.proto.v1.GetResponse;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.PutRequest;
import io.halcyon.proto.v1.PutResponse;
import java.util.Optional;

/// Encodes the writes with [WriteOptions] and decodes their responses, for blocking and
/// asynchronous calls. Each method throws `Invalid` for invalid arguments.
final class KeyWrites {
  private KeyWrites() {}

  static UnaryCall<PutRequest, PutResponse, PutResult> put(
      byte[] key, byte[] value, WriteOptions options, RequestId id) {
    PutRequest.Builder request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFrom(Limits.key(key)))
            .setValue(ByteString.copyFrom(Limits.value(value)))
            .setLease(options.lease())
            .setReturnPrevious(options.returnsPrevious())
            .setRequestId(Messages.requestId(id));
    options.fence().ifPresent(fence -> request.setFence(fence.message()));
    return new UnaryCall<>(
        UnaryMethod.PUT,
        request.build(),
        UnaryCall.Kind.WRITE,
        response ->
            new PutResult(
                ResponseDecoders.timestamp(response.getTimestamp()),
                entry(checked(options, response.hasPrevious(), response.getPrevious()))));
  }

  static UnaryCall<DeleteRequest, DeleteResponse, DeleteRangeResult> delete(
      byte[] key, WriteOptions options, RequestId id) {
    DeleteRequest.Builder request =
        DeleteRequest.newBuilder()
            .setKey(ByteString.copyFrom(Limits.key(key)))
            .setReturnPrevious(ofDeletion(options).returnsPrevious())
            .setRequestId(Messages.requestId(id));
    options.fence().ifPresent(fence -> request.setFence(fence.message()));
    return new UnaryCall<>(
        UnaryMethod.DELETE,
        request.build(),
        UnaryCall.Kind.WRITE,
        response ->
            new DeleteRangeResult(
                ResponseDecoders.timestamp(response.getTimestamp()),
                response.getExisted() ? 1 : 0,
                entry(checked(options, response.hasPrevious(), response.getPrevious())).stream()
                    .toList()));
  }

  static UnaryCall<DeleteRangeRequest, DeleteRangeResponse, DeleteRangeResult> deleteRange(
      KeyRange range, WriteOptions options, RequestId id) {
    DeleteRangeRequest.Builder request =
        DeleteRangeRequest.newBuilder()
            .setStart(bound(range.start()))
            .setEnd(bound(range.end()))
            .setAll(true)
            .setReturnPrevious(ofDeletion(options).returnsPrevious())
            .setRequestId(Messages.requestId(id));
    options.fence().ifPresent(fence -> request.setFence(fence.message()));
    return new UnaryCall<>(
        UnaryMethod.DELETE_RANGE,
        request.build(),
        UnaryCall.Kind.BULK_WRITE,
        response ->
            new DeleteRangeResult(
                ResponseDecoders.timestamp(response.getTimestamp()),
                response.getDeleted(),
                response.getPreviousList().stream().map(ProgramMessages::entry).toList()));
  }

  static UnaryCall<OneShotRequest, OneShotResponse, ProgramResult> execute(
      Program program, WriteOptions options, RequestId id) {
    if (options.returnsPrevious()) {
      throw Limits.invalid("a program returns no previous values: get the key before writing it");
    }
    OneShotRequest.Builder request =
        ProgramMessages.request(program, Optional.of(id)).toBuilder().setLease(options.lease());
    options.fence().ifPresent(fence -> request.setFence(fence.message()));
    return new UnaryCall<>(
        UnaryMethod.EXECUTE, request.build(), UnaryCall.Kind.WRITE, ProgramMessages::result);
  }

  private static WriteOptions ofDeletion(WriteOptions options) {
    if (options.lease() != 0) {
      throw Limits.invalid("a deletion attaches nothing to a lease");
    }
    return options;
  }

  private static GetResponse checked(WriteOptions options, boolean told, GetResponse previous) {
    if (options.returnsPrevious() && !told) {
      throw new HalcyonException(
          new Failure.Ambiguous(
              "written, but this router is of a version that returns no previous values"));
    }
    return previous;
  }

  private static Optional<Entry> entry(GetResponse previous) {
    return previous.hasFound()
        ? Optional.of(ProgramMessages.entry(previous.getFound()))
        : Optional.empty();
  }

  static ByteString bound(byte[] bound) {
    return ByteString.copyFrom(Limits.bound(bound));
  }
}
