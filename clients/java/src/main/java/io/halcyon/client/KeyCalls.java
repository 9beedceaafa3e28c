package io.halcyon.client;

import com.google.protobuf.ByteString;
import io.halcyon.client.rpc.UnaryMethod;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.CountRequest;
import io.halcyon.proto.v1.DeleteRangeRequest;
import io.halcyon.proto.v1.DeleteRangeResponse;
import io.halcyon.proto.v1.DeleteRequest;
import io.halcyon.proto.v1.DeleteResponse;
import io.halcyon.proto.v1.GetResponse;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.PutRequest;
import io.halcyon.proto.v1.PutResponse;
import java.util.Optional;

/// Writes with [WriteOptions], and the deletion and count of a range. Thread-safe.
final class KeyCalls {
  private final RetriedCalls calls;

  KeyCalls(RetriedCalls calls) {
    this.calls = calls;
  }

  PutResult put(byte[] key, byte[] value, WriteOptions options) {
    PutRequest.Builder request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFrom(Limits.key(key)))
            .setValue(ByteString.copyFrom(Limits.value(value)))
            .setLease(options.lease())
            .setReturnPrevious(options.returnsPrevious())
            .setRequestId(calls.nextId());
    options.fence().ifPresent(fence -> request.setFence(fence.message()));
    PutResponse response = calls.write(UnaryMethod.PUT, request.build());
    GetResponse previous = checked(options, response.hasPrevious(), response.getPrevious());
    return new PutResult(ResponseDecoders.timestamp(response.getTimestamp()), entry(previous));
  }

  DeleteRangeResult delete(byte[] key, WriteOptions options) {
    DeleteRequest.Builder request =
        DeleteRequest.newBuilder()
            .setKey(ByteString.copyFrom(Limits.key(key)))
            .setReturnPrevious(ofDeletion(options).returnsPrevious())
            .setRequestId(calls.nextId());
    options.fence().ifPresent(fence -> request.setFence(fence.message()));
    DeleteResponse response = calls.write(UnaryMethod.DELETE, request.build());
    GetResponse previous = checked(options, response.hasPrevious(), response.getPrevious());
    return new DeleteRangeResult(
        ResponseDecoders.timestamp(response.getTimestamp()),
        response.getExisted() ? 1 : 0,
        entry(previous).stream().toList());
  }

  DeleteRangeResult deleteRange(KeyRange range, WriteOptions options) {
    DeleteRangeRequest.Builder request =
        DeleteRangeRequest.newBuilder()
            .setStart(bound(range.start()))
            .setEnd(bound(range.end()))
            .setAll(true)
            .setReturnPrevious(ofDeletion(options).returnsPrevious())
            .setRequestId(calls.nextId());
    options.fence().ifPresent(fence -> request.setFence(fence.message()));
    DeleteRangeResponse response = calls.bulk(UnaryMethod.DELETE_RANGE, request.build(), true);
    return new DeleteRangeResult(
        ResponseDecoders.timestamp(response.getTimestamp()),
        response.getDeleted(),
        response.getPreviousList().stream().map(ProgramMessages::entry).toList());
  }

  long count(KeyRange range) {
    CountRequest request =
        CountRequest.newBuilder().setStart(bound(range.start())).setEnd(bound(range.end())).build();
    return calls.bulk(UnaryMethod.COUNT, request, false).getCount();
  }

  ProgramResult execute(Program program, WriteOptions options) {
    if (options.returnsPrevious()) {
      throw Limits.invalid("a program returns no previous values: get the key before writing it");
    }
    OneShotRequest.Builder request =
        ProgramMessages.request(program, Optional.of(calls.session().nextRequestId())).toBuilder()
            .setLease(options.lease());
    options.fence().ifPresent(fence -> request.setFence(fence.message()));
    return ProgramMessages.result(calls.write(UnaryMethod.EXECUTE, request.build()));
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
