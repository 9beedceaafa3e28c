package io.halcyon.node.replica.command;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.idempotency.StoredResponse;
import io.halcyon.proto.v1.FailureDetail;
import io.halcyon.rpc.Failures;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The outcome of a request, as it is replicated and stored under its id for the retry window (T3).
///
/// Layout: `commit timestamp (8) | response`. A response is `failed (1) | body`, and the body of a
/// failure is a `FailureDetail`. An outcome that the participant evaluated has the layout of the
/// participant's records ({@link io.halcyon.raftstorage.transaction}), with the same response in
/// it. In both cases the response is stored with the request's fingerprint, if it has one ({@link
/// StoredResponse}).
public record StoredWriteOutcome(long timestamp, Evaluator.Result result) {
  private static final int FAILED = 1;

  public byte[] encode(@Nullable RequestFingerprint fingerprint) {
    byte[] answer = StoredResponse.encode(fingerprint, encodeResponse());
    return ByteBuffer.allocate(Long.BYTES + answer.length).putLong(timestamp).put(answer).array();
  }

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
