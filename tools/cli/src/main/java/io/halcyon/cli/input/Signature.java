package io.halcyon.cli.input;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/// The encoding that a file's byte-order mark declares.
///
/// @param markBytes the length of the byte-order mark, which is not part of the text
record Signature(Charset charset, int markBytes) {
  /// The number of bytes inspected.
  static final int BYTES = 6;

  /// Returns the encoding of the mark with which the bytes begin, without consuming them.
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
    if (hex.startsWith("fffe") || hex.startsWith("feff")) {
      Charset wide = hex.startsWith("fe") ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
      return Optional.of(new Signature(wide, 2));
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
