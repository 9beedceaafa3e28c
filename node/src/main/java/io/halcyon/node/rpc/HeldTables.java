package io.halcyon.node.rpc;

import io.halcyon.proto.internal.v1.HeldTable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Recognises the tables of a checkpoint that its receiver has already, without reading them whole.
/// A mistake would be found when the checkpoint is verified: each block's checksum depends on the
/// table that it was written for.
final class HeldTables {
  private static final int TAIL_BYTES = 64 * 1024;

  private HeldTables() {}

  /// Describes the tables in a directory.
  static List<HeldTable> in(Path directory) throws IOException {
    List<HeldTable> held = new ArrayList<>();
    try (var tables = Files.newDirectoryStream(directory, "*.sst")) {
      for (Path table : tables) {
        held.add(describe(table));
      }
    }
    return held;
  }

  static HeldTable describe(Path table) throws IOException {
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
