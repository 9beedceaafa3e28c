package io.halcyon.sql.kernel;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.S2K;
import org.bouncycastle.bcpg.SymmetricEncIntegrityPacket;
import org.bouncycastle.bcpg.SymmetricKeyEncSessionPacket;
import org.bouncycastle.openpgp.PGPCompressedData;
import org.bouncycastle.openpgp.PGPCompressedDataGenerator;
import org.bouncycastle.openpgp.PGPEncryptedDataGenerator;
import org.bouncycastle.openpgp.PGPEncryptedDataList;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPLiteralData;
import org.bouncycastle.openpgp.PGPLiteralDataGenerator;
import org.bouncycastle.openpgp.PGPPBEEncryptedData;
import org.bouncycastle.openpgp.operator.bc.BcPBEDataDecryptorFactory;
import org.bouncycastle.openpgp.operator.bc.BcPBEKeyEncryptionMethodGenerator;
import org.bouncycastle.openpgp.operator.bc.BcPGPDataEncryptorBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPDigestCalculatorProvider;

/// OpenPGP messages that are encrypted with a password (RFC 4880), by Bouncy Castle. Stateless.
final class OpenPgp {
  private static final int BUFFER_BYTES = 1 << 13;

  private OpenPgp() {}

  static byte[] encrypt(byte[] data, boolean text, String password, PgpOptions options) {
    if (options.get("s2k-mode") != S2K.SALTED_AND_ITERATED) {
      throw SqlError.unsupported("encrypting with an s2k-mode other than 3");
    }
    if (options.has("s2k-cipher-algo")
        && options.get("s2k-cipher-algo") != options.get("cipher-algo")) {
      throw SqlError.unsupported("encrypting with an s2k-cipher-algo other than the cipher-algo");
    }
    var generator =
        new PGPEncryptedDataGenerator(
            new BcPGPDataEncryptorBuilder(options.get("cipher-algo"))
                .setWithIntegrityPacket(!options.has("disable-mdc")));
    generator.setForceSessionKey(options.has("sess-key"));
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    try {
      generator.addMethod(
          new BcPBEKeyEncryptionMethodGenerator(
              password.toCharArray(),
              new BcPGPDigestCalculatorProvider().get(options.get("s2k-digest-algo")),
              options.codedCount()));
      byte[] packet = compressed(literal(data, text, options), options);
      try (OutputStream out = generator.open(message, packet.length)) {
        out.write(packet);
      }
    } catch (IOException | PGPException e) {
      throw CryptoFunctions.failure("encryption failed: " + e.getMessage());
    }
    return message.toByteArray();
  }

  private static byte[] literal(byte[] data, boolean text, PgpOptions options) throws IOException {
    byte[] content = text && options.has("convert-crlf") ? replaced(data, "\n", "\r\n") : data;
    char ofText = options.has("unicode-mode") ? PGPLiteralData.UTF8 : PGPLiteralData.TEXT;
    ByteArrayOutputStream packet = new ByteArrayOutputStream();
    try (OutputStream out =
        new PGPLiteralDataGenerator()
            .open(
                packet,
                text ? ofText : PGPLiteralData.BINARY,
                "",
                content.length,
                PGPLiteralData.NOW)) {
      out.write(content);
    }
    return packet.toByteArray();
  }

  private static byte[] compressed(byte[] literal, PgpOptions options)
      throws IOException, PGPException {
    if (!options.has("compress-algo") || !options.has("compress-level")) {
      return literal;
    }
    ByteArrayOutputStream packet = new ByteArrayOutputStream();
    try (OutputStream out =
        new PGPCompressedDataGenerator(options.get("compress-algo"), options.get("compress-level"))
            .open(packet, new byte[BUFFER_BYTES])) {
      out.write(literal);
    }
    return packet.toByteArray();
  }

  /// @throws SqlError 39000, with the same message for all causes, so that it reveals nothing to an
  ///   attacker
  static byte[] decrypt(byte[] message, boolean text, String password, PgpOptions options) {
    PGPLiteralData literal;
    byte[] content;
    try {
      PGPPBEEncryptedData encrypted = encrypted(message);
      byte[] packets =
          encrypted
              .getDataStream(
                  new BcPBEDataDecryptorFactory(
                      password.toCharArray(), new BcPGPDigestCalculatorProvider()))
              .readAllBytes();
      require(!encrypted.isIntegrityProtected() || encrypted.verify());
      BCPGInputStream in = new BCPGInputStream(new ByteArrayInputStream(packets));
      if (in.nextPacketTag() == PacketTags.COMPRESSED_DATA) {
        in = new BCPGInputStream(new PGPCompressedData(in).getDataStream());
      }
      require(in.nextPacketTag() == PacketTags.LITERAL_DATA);
      literal = new PGPLiteralData(in);
      content = literal.getInputStream().readNBytes((int) ValueLimit.BYTES_MAX + 1);
    } catch (IOException | PGPException | RuntimeException _) {
      // The library reports malformed packets with unchecked exceptions of many kinds.
      throw CryptoFunctions.failure("Wrong key or corrupt data");
    }
    ValueLimit.require(content.length);
    if (text && literal.getFormat() == PGPLiteralData.BINARY) {
      throw CryptoFunctions.failure("Not text data");
    }
    return text && options.has("convert-crlf") ? replaced(content, "\r\n", "\n") : content;
  }

  /// Accepts only the packets that PostgreSQL accepts. With Argon2 or AEAD, a message could demand
  /// any amount of memory.
  private static PGPPBEEncryptedData encrypted(byte[] message) throws IOException {
    BCPGInputStream in = new BCPGInputStream(new ByteArrayInputStream(message));
    require(
        in.nextPacketTag() == PacketTags.SYMMETRIC_KEY_ENC_SESSION
            && in.readPacket() instanceof SymmetricKeyEncSessionPacket key
            && key.getS2K().getType() <= S2K.SALTED_AND_ITERATED);
    require(
        in.nextPacketTag() == PacketTags.SYM_ENC_INTEGRITY_PRO
            || in.nextPacketTag() == PacketTags.SYMMETRIC_KEY_ENC);
    var encrypted = (PGPPBEEncryptedData) new PGPEncryptedDataList(message).get(0);
    require(
        !encrypted.isAEAD()
            && !(in.readPacket() instanceof SymmetricEncIntegrityPacket data
                && data.getVersion() != 1));
    return encrypted;
  }

  private static void require(boolean wellFormed) throws IOException {
    if (!wellFormed) {
      throw new IOException("unexpected packet");
    }
  }

  private static byte[] replaced(byte[] text, String from, String to) {
    return new String(text, StandardCharsets.ISO_8859_1)
        .replace(from, to)
        .getBytes(StandardCharsets.ISO_8859_1);
  }
}
