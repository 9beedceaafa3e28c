package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// PostgreSQL's hash functions, and the hashes and random bytes of the extension `pgcrypto`.
final class DigestFunctions {
  private static final int RANDOM_BYTES_MAX = 1_024;

  private DigestFunctions() {}

  static void define(KernelTable table) {
    table.one("md5_text", (Object data) -> md5(data));
    table.one("md5_bytea", (Object data) -> md5(data));
    for (String size : List.of("224", "256", "384", "512")) {
      table.one("sha" + size + "_bytea", (Bytes a) -> new Bytes(digest("SHA-" + size, a.array())));
    }
    table.two(
        "pg_digest", (Object data, String hash) -> new Bytes(digest(algorithm(hash), bytes(data))));
    table.three(
        "pg_hmac", (Object data, Object key, String hash) -> hmac(hash, bytes(key), bytes(data)));
    table.oneIn("pg_random_bytes", DigestFunctions::randomBytes);
  }

  static byte[] bytes(Object textOrBytes) {
    return textOrBytes instanceof String text
        ? text.getBytes(StandardCharsets.UTF_8)
        : ((Bytes) textOrBytes).array();
  }

  private static String md5(Object data) {
    return HexFormat.of().formatHex(digest("MD5", bytes(data)));
  }

  /// Returns Java's name of a hash.
  private static String algorithm(String hash) {
    String name = hash.toUpperCase(Locale.ROOT);
    return switch (name) {
      case "MD5" -> name;
      case "SHA1", "SHA224", "SHA256", "SHA384", "SHA512" -> name.replace("SHA", "SHA-");
      default ->
          throw Failures.invalidParameter(
              "Cannot use \"%s\": No such hash algorithm".formatted(hash));
    };
  }

  static byte[] digest(String algorithm, byte[] bytes) {
    try {
      return MessageDigest.getInstance(algorithm).digest(bytes);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("every Java has " + algorithm, missing);
    }
  }

  private static Bytes hmac(String hash, byte[] key, byte[] data) {
    String algorithm = "Hmac" + algorithm(hash).replace("-", "");
    try {
      Mac mac = Mac.getInstance(algorithm);
      // Java rejects an empty key; short keys are zero-padded anyway (RFC 2104, section 2).
      mac.init(new SecretKeySpec(key.length == 0 ? new byte[1] : key, algorithm));
      return new Bytes(mac.doFinal(data));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("every Java has " + algorithm, missing);
    }
  }

  private static Bytes randomBytes(Integer count, SessionContext session) {
    if (count < 1 || count > RANDOM_BYTES_MAX) {
      throw new SqlError(SqlState.EXTERNAL_ROUTINE_INVOCATION_EXCEPTION, "Length not in range");
    }
    return new Bytes(session.services().inputs().secret(count));
  }
}
