package io.halcyon.core.wire;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import java.nio.ByteBuffer;

/// Encodes the bodies of operations and responses, in the layouts that {@link OpKind} describes.
public final class OpBodyCodec {
  /// The length of the fixed part of a GET response: `read timestamp (8) | version timestamp (8), 0
  /// when absent | expires at millis (8) | value`.
  public static final int GET_RESULT_HEADER = 24;

  private OpBodyCodec() {}

  public static byte[] get(byte[] storedKey, long readAt, int maxStalenessMillis) {
    byte[] body = new byte[OpRequest.GET_HEADER + storedKey.length];
    OpRequest.LONG.set(body, 0, readAt);
    OpRequest.INT.set(body, 8, maxStalenessMillis);
    System.arraycopy(storedKey, 0, body, OpRequest.GET_HEADER, storedKey.length);
    return body;
  }

  /// @throws IllegalArgumentException if the key's length does not fit its field
  public static byte[] put(byte[] storedKey, byte[] value, long ttlMillis, RequestId id) {
    if (storedKey.length > 0xFFFF) {
      throw new IllegalArgumentException("key of " + storedKey.length + " bytes is too long");
    }
    byte[] body = new byte[OpRequest.PUT_HEADER + storedKey.length + value.length];
    requestId(body, id);
    OpRequest.LONG.set(body, RequestId.BYTES, ttlMillis);
    OpRequest.SHORT.set(body, RequestId.BYTES + 8, (short) storedKey.length);
    System.arraycopy(storedKey, 0, body, OpRequest.PUT_HEADER, storedKey.length);
    System.arraycopy(value, 0, body, OpRequest.PUT_HEADER + storedKey.length, value.length);
    return body;
  }

  public static byte[] delete(byte[] storedKey, RequestId id) {
    byte[] body = new byte[OpRequest.DELETE_HEADER + storedKey.length];
    requestId(body, id);
    System.arraycopy(storedKey, 0, body, OpRequest.DELETE_HEADER, storedKey.length);
    return body;
  }

  /// Returns the body of a FOLLOWER_READ.
  public static byte[] followerRead(int ageMillis, byte[] call) {
    return ByteBuffer.allocate(Integer.BYTES + call.length).putInt(ageMillis).put(call).array();
  }

  /// Returns the body of a BOUND_WRITE around the body of a write.
  public static byte[] bound(
      RequestFingerprint fingerprint, OpKind kind, byte[] body, int offset, int length) {
    ByteBuffer bound = ByteBuffer.allocate(OpRequest.BOUND_HEADER + length);
    return fingerprint.write(bound).put(kind.code()).put(body, offset, length).array();
  }

  private static void requestId(byte[] body, RequestId id) {
    OpRequest.LONG.set(body, 0, id.session());
    OpRequest.LONG.set(body, 8, id.sequence());
    OpRequest.LONG.set(body, 16, id.createdMillis());
  }

  /// Returns the response to a GET; `versionTimestamp` 0 means absent.
  public static byte[] getResult(
      long readTimestamp, long versionTimestamp, long expiresAtMillis, byte[] value) {
    byte[] body = new byte[GET_RESULT_HEADER + value.length];
    OpRequest.LONG.set(body, 0, readTimestamp);
    OpRequest.LONG.set(body, 8, versionTimestamp);
    OpRequest.LONG.set(body, 16, expiresAtMillis);
    System.arraycopy(value, 0, body, GET_RESULT_HEADER, value.length);
    return body;
  }

  /// Returns the response to a PUT: `commit timestamp (8)`.
  public static byte[] putResult(long timestamp) {
    byte[] body = new byte[8];
    OpRequest.LONG.set(body, 0, timestamp);
    return body;
  }

  /// Returns the response to a DELETE: `commit timestamp (8) | existed (1)`.
  public static byte[] deleteResult(long timestamp, boolean existed) {
    byte[] body = new byte[9];
    OpRequest.LONG.set(body, 0, timestamp);
    body[8] = (byte) (existed ? 1 : 0);
    return body;
  }

  /// Reads a big-endian long of a body.
  ///
  /// @throws MalformedFrameException if the body is too short
  public static long longAt(byte[] body, int offset) {
    if (offset + 8 > body.length) {
      throw new MalformedFrameException("answer of " + body.length + " bytes is too short");
    }
    return (long) OpRequest.LONG.get(body, offset);
  }
}
