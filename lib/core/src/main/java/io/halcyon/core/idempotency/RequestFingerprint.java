package io.halcyon.core.idempotency;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.halcyon.core.failure.Failure;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/// The fingerprint of a request: hashes of the role and of the request that a request id belongs
/// to. It is stored with the request's outcome. A request that finds an outcome under its id is a
/// retry only if both hashes are equal.
///
/// The hashes are persisted, so their algorithms must never change. The request's hash need not be
/// cryptographic, because a collision can only confuse two requests of one role.
///
/// @param role see {@link #role(String)}
/// @param request XXH3 of the request's kind, id and content
public record RequestFingerprint(long role, long request) {
  /// Bytes of the encoded form: `role (8) | request (8)`.
  public static final int BYTES = 2 * Long.BYTES;

  private static final Hasher64 XXH3 = Hashing.xxh3_64();

  /// The kind of a request. The codes are hashed, so never reuse one.
  public enum Kind {
    PUT(1),
    DELETE(2),
    /// An increment, a batch or a conditional operation.
    CALL(3),
    PROGRAM(4),
    /// An interactive transaction.
    SESSION(5),
    /// A unary SQL call.
    SQL(6);

    private final int code;

    Kind(int code) {
      this.code = code;
    }
  }

  /// Returns the first 8 bytes of the SHA-256 of a role's name.
  public static long role(String name) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      return ByteBuffer.wrap(sha.digest(name.getBytes(StandardCharsets.UTF_8))).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  /// Returns the fingerprint of a request whose content includes its id.
  public static RequestFingerprint of(
      long role, Kind kind, byte[] content, int offset, int length) {
    long hash = XXH3.hashBytesToLong(content, offset, length);
    return new RequestFingerprint(role, XXH3.hashLongLongToLong(kind.code, hash));
  }

  /// Returns the fingerprint of a request whose content includes its id.
  public static RequestFingerprint of(long role, Kind kind, byte[] content) {
    return of(role, kind, content, 0, content.length);
  }

  public static RequestFingerprint read(ByteBuffer source) {
    return new RequestFingerprint(source.getLong(), source.getLong());
  }

  public ByteBuffer write(ByteBuffer target) {
    return target.putLong(role).putLong(request);
  }

  /// Returns why `other` may not use this request's id; null if it is a retry.
  public @Nullable Failure refusal(RequestFingerprint other) {
    Failure refused = refusalOfRole(other.role);
    return refused == null && request != other.request ? usedForAnotherRequest() : refused;
  }

  /// Returns why a role may not learn the outcome of this request; null if it may.
  public @Nullable Failure refusalOfRole(long other) {
    return role == other ? null : usedBefore("by another role");
  }

  /// Returns the failure for a request whose id belongs to a different request.
  public static Failure usedForAnotherRequest() {
    return usedBefore("for another request");
  }

  private static Failure usedBefore(String how) {
    return new Failure.Invalid(
        "the request id was used before, "
            + how
            + "; nothing was done: give each request a new id");
  }
}
