package io.halcyon.sql.auth.login;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.util.TlsServerEndpoint;
import io.halcyon.core.runtime.Randomness;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The server's side of one SCRAM-SHA-256 exchange (RFC 5802, sections 3 and 6), with the channel
/// binding `tls-server-end-point` (RFC 5929, section 4): {@link #challenge}, then {@link #prove}.
/// Owned by the connection's thread.
public final class ScramExchange {
  private static final int MESSAGE_CHARS_MAX = 4_096;

  private final ScramVerifier verifier;
  private final String nonce;
  private final byte @Nullable [] certificateHash;
  private byte[] channel = new byte[0];
  private String begun = "";
  private String whole = "";

  /// @param certificate the certificate that the server presented; null without TLS
  public ScramExchange(ScramVerifier verifier, @Nullable X509Certificate certificate) {
    this.certificateHash = certificate == null ? null : hash(certificate);
    this.verifier = verifier;
    byte[] random = Randomness.secret(3 * Long.BYTES);
    this.nonce = Base64.getEncoder().encodeToString(random);
  }

  private static byte @Nullable [] hash(X509Certificate certificate) {
    try {
      return TlsServerEndpoint.getChannelBindingHash(certificate);
    } catch (NoSuchAlgorithmException | CertificateEncodingException _) {
      // The binding is undefined for signatures without a single hash function, such as Ed25519.
      return null;
    }
  }

  /// Returns whether the client may bind the exchange to the channel.
  public boolean offersBinding() {
    return certificateHash != null;
  }

  /// Returns the response to the client's first message.
  ///
  /// @param bound whether the client has chosen the mechanism with channel binding
  /// @return empty if the message is malformed, or shows that the offer of channel binding was
  ///   stripped in transit
  public Optional<String> challenge(String first, boolean bound) {
    // gs2-cbind-flag "," [authzid] "," then the bare message: [m] n=user,r=nonce
    int comma = first.indexOf(',');
    int second = first.indexOf(',', comma + 1);
    String flag = first.substring(0, Math.max(0, comma));
    boolean fits =
        bound
            ? flag.equals("p=" + TlsServerEndpoint.TLS_SERVER_END_POINT)
            : flag.equals("n") || (flag.equals("y") && !offersBinding());
    if (!fits || second < 0 || first.length() > MESSAGE_CHARS_MAX) {
      return Optional.empty();
    }
    ByteArrayOutputStream binding = new ByteArrayOutputStream();
    binding.writeBytes(first.substring(0, second + 1).getBytes(StandardCharsets.UTF_8));
    if (bound) {
      binding.writeBytes(Objects.requireNonNull(certificateHash));
    }
    channel = binding.toByteArray();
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
    String binding = "c=" + Base64.getEncoder().encodeToString(channel);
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
