package io.halcyon.sql.role;

import com.ongres.scram.common.ScramFunctions;
import io.halcyon.core.runtime.Randomness;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/// The server's side of one SCRAM-SHA-256 exchange, without channel binding (RFC 5802, section 3):
/// {@link #challenge}, then {@link #prove}. Owned by the connection's thread.
public final class ScramExchange {
  private static final int MESSAGE_CHARS_MAX = 4_096;

  private final ScramVerifier verifier;
  private final String nonce;
  private String header = "";
  private String begun = "";
  private String whole = "";

  public ScramExchange(ScramVerifier verifier) {
    this.verifier = verifier;
    byte[] random = Randomness.secret(3 * Long.BYTES);
    this.nonce = Base64.getEncoder().encodeToString(random);
  }

  /// Answers the client's first message.
  ///
  /// @return empty if it is malformed
  public Optional<String> challenge(String first) {
    // gs2-cbind-flag "," [authzid] "," then the bare message: [m] n=user,r=nonce
    boolean plain = first.startsWith("n,") || first.startsWith("y,");
    int second = first.indexOf(',', 2);
    if (!plain || second < 0 || first.length() > MESSAGE_CHARS_MAX) {
      return Optional.empty();
    }
    header = first.substring(0, second + 1);
    String bare = first.substring(second + 1);
    int at = bare.indexOf(",r=");
    if (!bare.startsWith("n=") || at < 0) {
      return Optional.empty();
    }
    String theirs = attribute(bare.substring(at + 3));
    whole = theirs + nonce;
    String answer =
        "r=%s,s=%s,i=%d"
            .formatted(
                whole, Base64.getEncoder().encodeToString(verifier.salt), verifier.iterations);
    begun = bare + "," + answer;
    return theirs.isEmpty() ? Optional.empty() : Optional.of(answer);
  }

  private static String attribute(String rest) {
    int end = rest.indexOf(',');
    return end < 0 ? rest : rest.substring(0, end);
  }

  /// Checks the client's proof.
  ///
  /// @return the server's own proof; empty if the client does not know the password
  public Optional<String> prove(String last) {
    int at = last.lastIndexOf(",p=");
    String binding =
        "c=" + Base64.getEncoder().encodeToString(header.getBytes(StandardCharsets.UTF_8));
    if (at < 0 || whole.isEmpty() || !last.substring(0, at).equals(binding + ",r=" + whole)) {
      return Optional.empty();
    }
    String message = begun + "," + last.substring(0, at);
    byte[] proof;
    try {
      proof = Base64.getDecoder().decode(last.substring(at + 3));
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
    if (proof.length != verifier.storedKey.length
        || !ScramFunctions.verifyClientProof(
            ScramVerifier.MECHANISM, proof, verifier.storedKey, message)) {
      return Optional.empty();
    }
    byte[] signature =
        ScramFunctions.serverSignature(ScramVerifier.MECHANISM, verifier.serverKey, message);
    return Optional.of("v=" + Base64.getEncoder().encodeToString(signature));
  }
}
