package io.halcyon.raftstorage.entry;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Identifies a staged SST file by numbers alone, so no file name ever comes from the wire.
///
/// Layout: `id (8) | bytes (4) | CRC-32C (4)`.
public record SstFile(long id, int bytes, int checksum) {
  public static final int ENCODED_BYTES = 16;

  private static final int CHECKSUM_BUFFER_BYTES = 64 << 10;

  public static SstFile of(long id, ByteBuffer content) {
    CRC32C crc = new CRC32C();
    crc.update(content.duplicate());
    return new SstFile(id, content.remaining(), (int) crc.getValue());
  }

  /// Reads the content to its end, without keeping it in memory.
  public static SstFile of(long id, InputStream content) throws IOException {
    CRC32C crc = new CRC32C();
    byte[] buffer = new byte[CHECKSUM_BUFFER_BYTES];
    long bytes = 0;
    for (int read = content.read(buffer); read >= 0; read = content.read(buffer)) {
      crc.update(buffer, 0, read);
      bytes += read;
    }
    return new SstFile(id, Math.clamp(bytes, 0, Integer.MAX_VALUE), (int) crc.getValue());
  }

  public static SstFile decode(ByteBuffer source) {
    return new SstFile(source.getLong(), source.getInt(), source.getInt());
  }

  public void encode(ByteBuffer target) {
    target.putLong(id).putInt(bytes).putInt(checksum);
  }

  public boolean matches(ByteBuffer content) {
    return equals(of(id, content));
  }
}
