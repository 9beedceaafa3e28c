package io.halcyon.cli.input;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/// The encoding detected from the first bytes of a file.
///
/// @param markBytes the length of the byte-order mark, which is not part of the text
record Signature(Charset charset, int markBytes) {
  /// The number of bytes inspected.
  static final int BYTES = 6;

  /// Returns the Unicode encoding that the bytes indicate, without consuming them.
  ///
  /// @throws InvalidInputException if the bytes are the magic number of a well-known binary format
  static Optional<Signature> of(ByteBuffer start) throws InvalidInputException {
    byte[] first = new byte[Math.min(BYTES, start.remaining())];
    start.get(start.position(), first);
    String hex = HexFormat.of().formatHex(first);
    refuse(hex, "1f8b", "is compressed with gzip; pipe it through zcat");
    refuse(hex, "504b0304|d0cf11e0", "is a zip archive or a workbook; unpack it or save it as CSV");
    refuse(hex, "5047444d5001", "is a pg_dump archive; convert it with pg_restore -f");
    if (hex.startsWith("efbbbf")) {
      return Optional.of(new Signature(StandardCharsets.UTF_8, 3));
    }
    if (hex.startsWith("fffe0000") || hex.startsWith("0000feff")) {
      Charset wide = first[0] == 0 ? StandardCharsets.UTF_32BE : StandardCharsets.UTF_32LE;
      return Optional.of(new Signature(wide, 4));
    }
    // Without a byte-order mark, detect UTF-16 by the zero bytes in the first two characters.
    if (hex.matches("fffe.*|((?!00)..00){2}.*")) {
      return Optional.of(new Signature(StandardCharsets.UTF_16LE, hex.startsWith("fffe") ? 2 : 0));
    }
    if (hex.matches("feff.*|(00(?!00)..){2}.*")) {
      return Optional.of(new Signature(StandardCharsets.UTF_16BE, hex.startsWith("feff") ? 2 : 0));
    }
    return Optional.empty();
  }

  private static void refuse(String hex, String prefixes, String what)
      throws InvalidInputException {
    if (hex.matches("(" + prefixes + ").*")) {
      throw new InvalidInputException(1, "not text: the input " + what);
    }
  }
}
