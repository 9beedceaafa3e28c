package io.halcyon.node.rpc;

import io.halcyon.proto.internal.v1.HeldTable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Identifies the SST files of a checkpoint that its receiver already has, without reading them in
/// full. A false match would be detected when the checkpoint is verified: each block's checksum
/// depends on the file that it was written for.
final class SstFingerprints {
  private static final int TAIL_BYTES = 64 * 1024;

  private SstFingerprints() {}

  /// Returns the fingerprints of the SST files in a directory.
  static List<HeldTable> ofDirectory(Path directory) throws IOException {
    List<HeldTable> held = new ArrayList<>();
    try (var tables = Files.newDirectoryStream(directory, "*.sst")) {
      for (Path table : tables) {
        held.add(of(table));
      }
    }
    return held;
  }

  static HeldTable of(Path table) throws IOException {
    try (var file = new RandomAccessFile(table.toFile(), "r")) {
      long bytes = file.length();
      byte[] tail = new byte[(int) Math.min(bytes, TAIL_BYTES)];
      file.seek(bytes - tail.length);
      file.readFully(tail);
      CRC32C crc = new CRC32C();
      crc.update(tail);
      return HeldTable.newBuilder()
          .setFile(table.getFileName().toString())
          .setBytes(bytes)
          .setTailCrc32C((int) crc.getValue())
          .build();
    }
  }
}
