package io.halcyon.rpc.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PemFilesTest {
  /// What PKCS #8 puts before an RSA key of 2048 bits.
  private static final int WRAPPING_BYTES = 26;

  private static final byte[] SECRET = "secret".getBytes(StandardCharsets.UTF_8);

  @TempDir private Path directory;

  private Path pem(String type, byte[] der) throws IOException {
    String body = Base64.getMimeEncoder().encodeToString(der);
    return Files.writeString(
        directory.resolve("a.key"),
        "-----BEGIN %s-----%n%s%n-----END %s-----%n".formatted(type, body, type));
  }

  @Test
  void keysAreReadInBothFormsThatToolsWrite() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    PrivateKey key = generator.generateKeyPair().getPrivate();
    byte[] wrapped = key.getEncoded();
    byte[] bare = Arrays.copyOfRange(wrapped, WRAPPING_BYTES, wrapped.length);

    assertThat(PemFiles.privateKey(pem("PRIVATE KEY", wrapped))).isEqualTo(key);
    assertThat(PemFiles.privateKey(pem("RSA PRIVATE KEY", bare))).isEqualTo(key);
  }

  @Test
  void aKeyThatCannotBeReadIsNamedButNotShown() throws IOException {
    Path encrypted = pem("ENCRYPTED PRIVATE KEY", SECRET);

    assertThatThrownBy(() -> PemFiles.privateKey(encrypted))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("a.key holds no unencrypted private key")
        .hasMessageNotContaining(Base64.getEncoder().encodeToString(SECRET));
  }

  @Test
  void aKeyInPlaceOfItsFileIsNotShown() throws IOException {
    Path contents = Path.of(Files.readString(pem("PRIVATE KEY", SECRET)));

    assertThatThrownBy(() -> new PemFiles(directory, null, contents))
        .hasMessageNotContaining(Base64.getEncoder().encodeToString(SECRET));
  }
}
