package io.halcyon.core.idempotency;

import io.halcyon.core.failure.Failure;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Encodes the response that is stored under a request id, together with the request's fingerprint.
///
/// Layout: `marker (8) | fingerprint (16) | response`. A response without a fingerprint is stored
/// unchanged, which is the only format that releases without fingerprints can read.
public final class StoredResponse {
  /// An arbitrary value, long enough that no response begins with it by chance.
  private static final long MARKER = 0xB0D1_7E5A_93C4_F601L;

  private static final int HEADER_BYTES = Long.BYTES + RequestFingerprint.BYTES;

  private StoredResponse() {}

  /// Returns the stored form of a response.
  public static byte[] encode(@Nullable RequestFingerprint fingerprint, byte[] response) {
    if (fingerprint == null) {
      return response;
    }
    ByteBuffer stored = ByteBuffer.allocate(HEADER_BYTES + response.length).putLong(MARKER);
    return fingerprint.write(stored).put(response).array();
  }

  /// Returns whether the bytes would be decoded as a response with a fingerprint.
  public static boolean hasFingerprint(byte[] stored) {
    return stored.length >= HEADER_BYTES && ByteBuffer.wrap(stored).getLong() == MARKER;
  }

  /// Returns the fingerprint of a stored response; null if it has none.
  public static @Nullable RequestFingerprint fingerprint(byte[] stored) {
    return hasFingerprint(stored)
        ? RequestFingerprint.read(ByteBuffer.wrap(stored, Long.BYTES, RequestFingerprint.BYTES))
        : null;
  }

  /// Returns a stored response without its fingerprint.
  public static byte[] response(byte[] stored) {
    return hasFingerprint(stored)
        ? Arrays.copyOfRange(stored, HEADER_BYTES, stored.length)
        : stored;
  }

  /// Returns why a request may not receive a stored response; null if it is a retry, or if either
  /// has no fingerprint.
  public static @Nullable Failure refusal(byte[] stored, @Nullable RequestFingerprint request) {
    RequestFingerprint first = fingerprint(stored);
    return first == null || request == null ? null : first.refusal(request);
  }
}
