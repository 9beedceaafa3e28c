package io.halcyon.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.v1.ConditionalResponse;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OperationResult;
import java.util.Optional;

/// The results of batches and conditional operations that have run as programs of a router, because
/// their keys were on several shards. Keys move, so the retry of a request may take the other way
/// than its first try, and be given what that has left to remember (T3).
///
/// Both messages parse as either. Such a program requires nothing, so its response has `succeeded`
/// set; in a `CallResult` that field has another wire type. Stateless.
public final class ProgramResults {
  private ProgramResults() {}

  /// Returns the response that is in a remembered answer; empty if that is a shard's own result.
  public static Optional<OneShotResponse> in(byte[] answer) {
    try {
      return Optional.of(OneShotResponse.parseFrom(answer)).filter(OneShotResponse::getSucceeded);
    } catch (InvalidProtocolBufferException ignored) {
      return Optional.empty();
    }
  }

  /// Returns the result of a conditional operation, with stored keys.
  ///
  /// @param response of its program, or a shard's own result that was parsed as one
  /// @param always whether it compares nothing
  /// @param at when it was committed
  /// @throws HalcyonException with `Invalid` if the response is that of another request
  public static CallResult conditional(OneShotResponse response, boolean always, long at) {
    if (!response.getSucceeded() || (!always && response.getResultsCount() == 0)) {
      return ofShard(response);
    }
    ConditionalResponse.Builder conditional =
        ConditionalResponse.newBuilder()
            .setSucceeded(always || response.getResults(0).getHeld())
            .setTimestamp(at);
    response.getResultsList().stream()
        .skip(always ? 0 : 1)
        .forEach(result -> conditional.addResults(stored(result.getOperation(), at)));
    return CallResult.newBuilder().setConditional(conditional).build();
  }

  private static CallResult ofShard(OneShotResponse response) {
    var foreign = new Failure.Invalid("the request id was used before, for something else");
    try {
      CallResult result = CallResult.parseFrom(response.getUnknownFields().toByteString());
      if (!result.hasConditional()) {
        throw new HalcyonException(foreign);
      }
      return result;
    } catch (InvalidProtocolBufferException e) {
      throw new HalcyonException(foreign, e);
    }
  }

  private static OperationResult stored(OperationResult result, long at) {
    if (!result.hasFound()) {
      return result;
    }
    KeyValue found = result.getFound();
    return result.toBuilder()
        .setFound(
            found.toBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(StoredKey.kv(found.getKey().toByteArray())))
                // What the program itself had written had none yet.
                .setTimestamp(found.getTimestamp() == 0 ? at : found.getTimestamp()))
        .build();
  }
}
