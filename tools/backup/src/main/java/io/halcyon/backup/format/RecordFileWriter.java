package io.halcyon.backup.format;

import com.github.luben.zstd.Zstd;
import io.halcyon.backup.store.PendingFile;
import io.halcyon.core.backup.RecordReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Writes one file of records, in blocks.
///
/// Layout: `"HALCYBK2" (8) | blocks`; a block is `stored length (4) | length (4) | CRC-32C of the
/// records (4) | records, compressed by Zstandard unless both lengths are equal`, numbers
/// big-endian. The records are in key order, over all blocks of the file. All of it is encrypted if
/// there is a key.
///
/// Owned by one thread.
public final class RecordFileWriter implements AutoCloseable {
  static final byte[] MAGIC = "HALCYBK2".getBytes(StandardCharsets.US_ASCII);
  static final int BLOCK_HEADER_BYTES = 12;
  static final int BLOCK_BYTES_MAX = 8 << 20;

  /// The fastest level, so that compression does not slow down the backup.
  private static final int COMPRESSION = 1;

  private final PendingFile pendingFile;
  private final String name;
  private final int shard;
  private final StoredBytes stored;
  private final OutputStream out;
  private byte[] compressed = {};
  private long recordBytes;
  private long records;
  private long deletions;
  private byte[] firstKey = {};
  private byte[] lastKey = {};

  /// @param key the encryption key; null for no encryption
  RecordFileWriter(PendingFile pendingFile, String name, int shard, @Nullable BackupKey key)
      throws IOException {
    this.pendingFile = pendingFile;
    this.name = name;
    this.shard = shard;
    this.stored = new StoredBytes(pendingFile.out());
    this.out = key == null ? stored : key.encrypting(stored, name);
    out.write(MAGIC);
  }

  /// Counts and hashes the bytes written to the file.
  private static final class StoredBytes extends OutputStream {
    private final OutputStream to;
    private final MessageDigest digest = BackupDirectory.sha256();
    private long count;

    StoredBytes(OutputStream to) {
      this.to = to;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      digest.update(bytes, offset, length);
      count += length;
      to.write(bytes, offset, length);
    }
  }

  /// Appends records as one block.
  ///
  /// @throws io.halcyon.core.backup.MalformedRecordsException if the records are malformed
  /// @throws IllegalArgumentException if the records do not follow the previous ones in key order
  public void block(byte[] block) throws IOException {
    if (block.length == 0) {
      return;
    }
    if (block.length > BLOCK_BYTES_MAX) {
      throw new IllegalArgumentException("a block of " + block.length + " bytes");
    }
    count(block);
    CRC32C crc = new CRC32C();
    crc.update(block);
    int bound = (int) Zstd.compressBound(block.length);
    if (compressed.length < bound) {
      compressed = new byte[bound];
    }
    long made =
        Zstd.compressByteArray(
            compressed, 0, compressed.length, block, 0, block.length, COMPRESSION);
    boolean smaller = made < block.length;
    int size = smaller ? (int) made : block.length;
    ByteBuffer header = ByteBuffer.allocate(BLOCK_HEADER_BYTES);
    header.putInt(size).putInt(block.length).putInt((int) crc.getValue());
    out.write(header.array());
    out.write(smaller ? compressed : block, 0, size);
    recordBytes += block.length;
  }

  /// Validates and counts every record before it is written. Otherwise an error would surface only
  /// at restore time.
  private void count(byte[] block) {
    RecordReader record = new RecordReader(block);
    byte[] last = lastKey;
    while (record.next()) {
      if (!RecordFileReader.ascends(last, record)) {
        throw new IllegalArgumentException("records of s" + shard + " are not in key order");
      }
      last = record.key();
      if (records == 0) {
        firstKey = last;
      }
      records++;
      if (record.isDeletion()) {
        deletions++;
      }
    }
    lastKey = last;
  }

  /// Returns the uncompressed size of the records written so far.
  public long recordBytes() {
    return recordBytes;
  }

  /// Completes the file and returns its manifest entry.
  public DataFile finish() throws IOException {
    out.close();
    pendingFile.finish();
    return new DataFile(
        name,
        shard,
        stored.count,
        recordBytes,
        records,
        deletions,
        firstKey,
        lastKey,
        HexFormat.of().formatHex(stored.digest.digest()));
  }

  @Override
  public void close() throws IOException {
    pendingFile.close();
  }
}
