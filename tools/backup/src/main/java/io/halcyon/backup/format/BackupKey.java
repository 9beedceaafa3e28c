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

/// A key with which backups are encrypted: 256 bits.
///
/// Each file is encrypted with a key of its own, derived from this one, in segments, by Tink's
/// streaming AEAD (AES256_GCM_HKDF_1MB): what was changed, cut off, moved to another place in the
/// file or to another name does not decrypt.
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

  /// Reads a key from a file that has nothing else: 64 hexadecimal digits, or Base64.
  ///
  /// @throws BackupException if it has no key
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
      // Said below, without a word of what the file has.
    }
    if (key.length != KEY_BYTES) {
      throw new BackupException(
          file + " has no key of 256 bits; make one with: openssl rand -hex 32");
    }
    return new BackupKey(key);
  }

  /// Returns what tells keys apart, and nothing about them.
  String fingerprint() {
    return fingerprint;
  }

  /// Returns what encrypts a file; it must be closed, which closes `to`.
  OutputStream encrypting(OutputStream to, String name) throws IOException {
    try {
      return cipher.newEncryptingStream(to, bound(name));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("nothing of it depends on data", e);
    }
  }

  /// Returns what decrypts a file. It throws {@link IOException} at whatever was not encrypted with
  /// this key under this name.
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

  /// Returns null if the bytes are not what {@link #encrypt} has made.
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

  /// Returns whether a decrypting stream has failed because of what it was to decrypt.
  static boolean refused(IOException e) {
    return e.getCause() instanceof GeneralSecurityException;
  }

  private static byte[] bound(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }
}
