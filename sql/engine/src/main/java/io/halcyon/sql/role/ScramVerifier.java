package io.halcyon.sql.role;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.StringPreparation;
import io.halcyon.core.runtime.Randomness;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What is stored of a password: enough to check one, not enough to log in (RFC 5802, RFC 7677).
/// The text has PostgreSQL's form, `SCRAM-SHA-256$iterations:salt$StoredKey:ServerKey`. Immutable.
public final class ScramVerifier {
  static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;
  private static final int ITERATIONS = 4_096;
  private static final int ITERATIONS_MAX = 1_000_000;
  private static final Pattern TEXT =
      Pattern.compile("SCRAM-SHA-256\\$(\\d{1,9}):([^$:]+)\\$([^$:]+):([^$:]+)");

  final int iterations;
  final byte[] salt;
  final byte[] storedKey;
  final byte[] serverKey;

  private ScramVerifier(int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
    this.iterations = iterations;
    this.salt = salt;
    this.storedKey = storedKey;
    this.serverKey = serverKey;
  }

  /// Makes the verifier of a password, with a salt of its own.
  public static ScramVerifier of(String password) {
    byte[] salt = Randomness.secret(2 * Long.BYTES);
    return of(password, salt, ITERATIONS);
  }

  private static ScramVerifier of(String password, byte[] salt, int iterations) {
    byte[] salted =
        ScramFunctions.saltedPassword(
            MECHANISM,
            StringPreparation.POSTGRESQL_PREPARATION,
            password.toCharArray(),
            salt,
            iterations);
    byte[] storedKey =
        ScramFunctions.storedKey(MECHANISM, ScramFunctions.clientKey(MECHANISM, salted));
    return new ScramVerifier(
        iterations, salt, storedKey, ScramFunctions.serverKey(MECHANISM, salted));
  }

  /// Takes what a user sets as a password; empty if that is a hash that is not supported.
  public static Optional<ScramVerifier> ofPasswordOrVerifier(String text) {
    return parse(text)
        .or(() -> PasswordHashes.isHash(text) ? Optional.empty() : Optional.of(of(text)));
  }

  /// Reads a verifier; empty if the text is none, and so perhaps a password.
  public static Optional<ScramVerifier> parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    int iterations = Integer.parseInt(parts.group(1));
    try {
      Base64.Decoder decoder = Base64.getDecoder();
      byte[] storedKey = decoder.decode(parts.group(3));
      byte[] serverKey = decoder.decode(parts.group(4));
      boolean sound =
          iterations >= 1
              && iterations <= ITERATIONS_MAX
              && storedKey.length == 32
              && serverKey.length == 32;
      return sound
          ? Optional.of(
              new ScramVerifier(iterations, decoder.decode(parts.group(2)), storedKey, serverKey))
          : Optional.empty();
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }

  /// Returns whether a password is the right one. Takes milliseconds of CPU, on purpose.
  public boolean matches(String password) {
    return MessageDigest.isEqual(storedKey, of(password, salt, iterations).storedKey);
  }

  /// Returns the form that is stored.
  public String text() {
    Base64.Encoder encoder = Base64.getEncoder();
    return "SCRAM-SHA-256$%d:%s$%s:%s"
        .formatted(
            iterations,
            encoder.encodeToString(salt),
            encoder.encodeToString(storedKey),
            encoder.encodeToString(serverKey));
  }
}
