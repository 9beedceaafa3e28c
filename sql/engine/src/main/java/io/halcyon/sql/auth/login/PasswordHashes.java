package io.halcyon.sql.auth.login;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// Recognizes the password hashes that PostgreSQL dumps. A hash must never be treated as a
/// plaintext password, or any reader of the dump could log in. Stateless.
public final class PasswordHashes {
  private static final Pattern HASH =
      Pattern.compile(
          "md5[0-9a-f]{32}|SCRAM-SHA-256\\$\\d+:[^$:]+\\$[A-Za-z0-9+/]{43}=:[A-Za-z0-9+/]{43}=");

  private PasswordHashes() {}

  /// Returns whether a text is an MD5 hash or a SCRAM verifier, supported or not.
  public static boolean isHash(String text) {
    return HASH.matcher(text).matches();
  }

  /// Describes why a hash is not a {@link ScramVerifier}, without revealing the hash.
  public static String describeUnsupported(String hash) {
    return hash.startsWith("md5")
        ? "an MD5 hash"
        : "a SCRAM verifier with an invalid salt or an unsupported iteration count";
  }

  /// Returns the MD5 hash that PostgreSQL stores for a user's password.
  public static String md5(String user, String password) {
    try {
      byte[] salted = (password + user).getBytes(StandardCharsets.UTF_8);
      return "md5" + HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(salted));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK has no MD5", e);
    }
  }
}
