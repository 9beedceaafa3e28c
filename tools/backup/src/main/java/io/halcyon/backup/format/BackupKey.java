package io.halcyon.backup.format;

import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import com.google.crypto.tink.subtle.Hkdf;
import io.halcyon.backup.BackupException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A 256-bit backup encryption key.
///
/// Each file is encrypted in segments by Tink's streaming AEAD (AES256_GCM_HKDF_1MB), with a
/// per-file key derived from this key. Decryption fails if a file was modified, truncated,
/// reordered or renamed.
///
/// Immutable; thread-safe.
public final class BackupKey {
  /// Names the scheme in manifests.
  static final String SCHEME = "AES256_GCM_HKDF_1MB";

  private static final int KEY_BYTES = 32;
  private static final int SEGMENT_BYTES = 1 << 20;
  private static final int FINGERPRINT_BYTES = 8;
  private static final int FILE_BYTES_MAX = 1024;
  private static final String MAC = "HmacSha256";

  private final AesGcmHkdfStreaming cipher;
  private final String fingerprint;

  private BackupKey(byte[] key) {
    try {
      this.cipher = new AesGcmHkdfStreaming(key, MAC, KEY_BYTES, SEGMENT_BYTES, 0);
      this.fingerprint =
          HexFormat.of()
              .formatHex(
                  Hkdf.computeHkdf(
                      MAC,
                      key,
                      new byte[0],
                      "halcyon backup fingerprint".getBytes(StandardCharsets.US_ASCII),
                      FINGERPRINT_BYTES));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM and HMAC-SHA-256", e);
    }
  }

  /// Reads a key from a file that contains only the key, as 64 hexadecimal digits or Base64.
  ///
  /// @throws BackupException if the file does not contain a valid key
  public static BackupKey read(Path file) throws IOException {
    String text =
        Files.size(file) > FILE_BYTES_MAX
            ? ""
            : Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    byte[] key = {};
    try {
      key =
          text.length() == 2 * KEY_BYTES
              ? HexFormat.of().parseHex(text)
              : Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      // Reported below, without revealing the file's content.
    }
    if (key.length != KEY_BYTES) {
      throw new BackupException(
          file + " has no key of 256 bits; make one with: openssl rand -hex 32");
    }
    return new BackupKey(key);
  }

  /// Returns a fingerprint that identifies the key without revealing it.
  String fingerprint() {
    return fingerprint;
  }

  /// Returns a stream that encrypts a file. The caller must close it, which also closes `to`.
  OutputStream encrypting(OutputStream to, String name) throws IOException {
    try {
      return cipher.newEncryptingStream(to, bound(name));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("nothing of it depends on data", e);
    }
  }

  /// Returns a stream that decrypts a file. It throws {@link IOException} on data that was not
  /// encrypted with this key under this name.
  InputStream decrypting(InputStream from, String name) throws IOException {
    try {
      return cipher.newDecryptingStream(from, bound(name));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("nothing of it depends on data", e);
    }
  }

  byte[] encrypt(byte[] bytes, String name) throws IOException {
    ByteArrayOutputStream sealed = new ByteArrayOutputStream(bytes.length + 100);
    try (OutputStream out = encrypting(sealed, name)) {
      out.write(bytes);
    }
    return sealed.toByteArray();
  }

  /// Returns the plaintext; null if the bytes are not the output of {@link #encrypt} for this key
  /// and name.
  byte @Nullable [] decrypt(byte[] sealed, String name) throws IOException {
    try (InputStream in = decrypting(new ByteArrayInputStream(sealed), name)) {
      return in.readAllBytes();
    } catch (IOException e) {
      if (refused(e)) {
        return null;
      }
      throw e;
    }
  }

  /// Returns whether a decrypting stream failed because of invalid ciphertext.
  static boolean refused(IOException e) {
    return e.getCause() instanceof GeneralSecurityException;
  }

  private static byte[] bound(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }
}
