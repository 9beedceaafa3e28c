package io.halcyon.node.replica.command;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.idempotency.StoredResponse;
import io.halcyon.proto.v1.FailureDetail;
import io.halcyon.rpc.Failures;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The result of a single operation, which is stored under its request id for the retry window
/// (T3), with the request's fingerprint if it has one ({@link StoredResponse}).
///
/// Layout: `failed (1) | body`. The body of a failure is a `FailureDetail`.
public record StoredWriteOutcome(long timestamp, Evaluator.Result result) {
  private static final int FAILED = 1;

  /// Returns the encoded response, without the timestamp.
  public byte[] encodeResponse() {
    Failure failure = result.failure();
    byte[] body = failure == null ? result.body() : Failures.detail(failure).toByteArray();
    return ByteBuffer.allocate(1 + body.length)
        .put((byte) (failure == null ? 0 : FAILED))
        .put(body)
        .array();
  }

  /// Decodes a response.
  ///
  /// @throws InvariantViolation if it is not the response of a single operation
  static Evaluator.Result decodeResponse(byte[] answer) {
    if (answer.length == 0 || answer[0] < 0 || answer[0] > FAILED) {
      throw new InvariantViolation("remembered answer of " + answer.length + " bytes");
    }
    byte[] body = Arrays.copyOfRange(answer, 1, answer.length);
    return answer[0] == FAILED
        ? new Evaluator.Result(new byte[0], decodeFailure(body))
        : new Evaluator.Result(body, null);
  }

  private static @Nullable Failure decodeFailure(byte[] body) {
    try {
      return Failures.of(FailureDetail.parseFrom(body));
    } catch (InvalidProtocolBufferException e) {
      throw new InvariantViolation("remembered refusal is unreadable: " + e);
    }
  }
}
