package io.halcyon.rpc.program;

import com.google.protobuf.ByteString;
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
import java.util.function.UnaryOperator;

/// Decodes the stored results of batches and conditional operations that ran as router programs
/// because their keys were on several shards. Keys move, so a retry may take the other route than
/// the first try, and receive the result that the first try stored (T3).
///
/// Each of the two messages also parses as the other. Such a program has no preconditions, so its
/// response has `succeeded` set; in a `CallResult` that field has another wire type. Stateless.
public final class ProgramResults {
  private ProgramResults() {}

  /// Returns the program response in a stored result; empty if the result is a shard's own.
  public static Optional<OneShotResponse> in(byte[] answer) {
    try {
      return Optional.of(OneShotResponse.parseFrom(answer)).filter(OneShotResponse::getSucceeded);
    } catch (InvalidProtocolBufferException ignored) {
      return Optional.empty();
    }
  }

  /// Returns the result of a conditional operation, with stored keys.
  ///
  /// @param response the program's response, or a shard's own result that was parsed as one
  /// @param always whether the operation has no comparisons
  /// @param at the commit timestamp
  /// @throws HalcyonException with `Invalid` if the response belongs to another request
  public static CallResult conditional(OneShotResponse response, boolean always, long at) {
    if (!response.getSucceeded() || (!always && response.getResultsCount() == 0)) {
      return ofShard(response);
    }
    return conditional(
        response,
        always,
        at,
        key -> UnsafeByteOperations.unsafeWrap(StoredKey.kv(key.toByteArray())));
  }

  /// Returns the result of a conditional operation that ran as [Programs#ofConditional].
  ///
  /// @param keys maps the program's keys to stored keys
  public static CallResult conditional(
      OneShotResponse response, boolean always, long at, UnaryOperator<ByteString> keys) {
    ConditionalResponse.Builder conditional =
        ConditionalResponse.newBuilder()
            .setSucceeded(always || response.getResults(0).getHeld())
            .setTimestamp(at);
    for (int i = always ? 0 : 1; i < response.getResultsCount(); i++) {
      conditional.addResults(stored(response.getResults(i).getOperation(), at, keys));
    }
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

  private static OperationResult stored(
      OperationResult result, long at, UnaryOperator<ByteString> keys) {
    if (!result.hasFound()) {
      return result;
    }
    KeyValue found = result.getFound();
    return result.toBuilder()
        .setFound(
            found.toBuilder()
                .setKey(keys.apply(found.getKey()))
                // A value that the program itself wrote had no timestamp yet.
                .setTimestamp(found.getTimestamp() == 0 ? at : found.getTimestamp()))
        .build();
  }
}
