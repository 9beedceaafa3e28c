package io.halcyon.router.sql;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.sql.error.SqlError;

/// Encodes the outcome of a unary call for the anchor of its request id. Layout: `1 |
/// SqlExecuteResponse` or `2 | SqlErrorDetail`. Stateless.
final class StoredOutcomes {
  private static final byte RESPONSE = 1;
  private static final byte ERROR = 2;

  private StoredOutcomes() {}

  static byte[] of(SqlExecuteResponse response) {
    return encode(RESPONSE, response);
  }

  /// @param mayQuotePinned whether its texts may contain values that must stay in a tablespace
  static byte[] of(SqlErrorDetail error, boolean mayQuotePinned) {
    return encode(
        ERROR,
        mayQuotePinned
            ? error.toBuilder()
                .setMessage("an earlier call with this request id has failed")
                .clearDetail()
                .clearHint()
                .clearContext()
                .build()
            : error);
  }

  private static byte[] encode(byte kind, MessageLite message) {
    return ByteString.copyFrom(new byte[] {kind}).concat(message.toByteString()).toByteArray();
  }

  /// Returns the outcome for a retry.
  static SqlCall.Outcome replayed(byte[] stored) {
    ByteString message = UnsafeByteOperations.unsafeWrap(stored).substring(1);
    try {
      return switch (stored[0]) {
        // The results stay encoded, as in CallResults.
        case RESPONSE ->
            new SqlCall.Outcome.Succeeded(
                SqlExecuteResponse.newBuilder()
                    .setUnknownFields(UnknownFieldSet.parseFrom(message))
                    .setReplayed(true)
                    .build());
        case ERROR -> new SqlCall.Outcome.Failed(SqlErrorDetail.parseFrom(message));
        default -> throw unreadable("its kind is " + stored[0]);
      };
    } catch (InvalidProtocolBufferException e) {
      throw unreadable(String.valueOf(e.getMessage()));
    }
  }

  private static SqlError unreadable(String why) {
    return new SqlError(
        SqlState.DATA_CORRUPTED, "the stored outcome of the request id cannot be read: " + why);
  }
}
