package io.halcyon.sql.auth.login;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.StringPreparation;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.error.SqlError;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The stored form of a password, which suffices to verify it but not to log in (RFC 5802, RFC
/// 7677). The text has PostgreSQL's format, `SCRAM-SHA-256$iterations:salt$StoredKey:ServerKey`.
/// Immutable.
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

  /// Creates the verifier of a password, with a random salt.
  ///
  /// @throws SqlError 22023 if nothing is left of the password after normalization
  public static ScramVerifier of(String password) {
    if (isEmpty(password)) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "a password must have a visible character");
    }
    byte[] salt = Randomness.secret(2 * Long.BYTES);
    return of(password, salt, ITERATIONS);
  }

  /// Normalization removes some characters, such as the soft hyphen.
  private static boolean isEmpty(String password) {
    try {
      return StringPreparation.POSTGRESQL_PREPARATION.normalize(password.toCharArray()).length == 0;
    } catch (IllegalArgumentException empty) {
      return true;
    }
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

  /// Returns the verifier for a plaintext password or a verifier's text; empty for an unsupported
  /// hash.
  public static Optional<ScramVerifier> ofPasswordOrVerifier(String text) {
    return parse(text)
        .or(() -> PasswordHashes.isHash(text) ? Optional.empty() : Optional.of(of(text)));
  }

  /// Parses a verifier. Returns empty if the text is not one, in which case it may be a password.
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

  /// Returns whether a password is correct. This deliberately takes milliseconds of CPU.
  public boolean matches(String password) {
    return !isEmpty(password)
        && MessageDigest.isEqual(storedKey, of(password, salt, iterations).storedKey);
  }

  /// Returns the stored form.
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
