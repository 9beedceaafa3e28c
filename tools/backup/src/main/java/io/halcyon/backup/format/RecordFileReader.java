package io.halcyon.backup.format;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.halcyon.backup.BackupException;
import io.halcyon.core.backup.MalformedRecordsException;
import io.halcyon.core.backup.RecordReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestInputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/// Reads a record file block by block, and detects corruption. Holds one block in memory.
///
/// Not thread-safe.
public final class RecordFileReader implements AutoCloseable {
  private static final int BUFFER_BYTES = 256 << 10;

  private final String file;
  private final DataFile expected;
  private final DigestInputStream stored;
  private final InputStream in;
  private byte[] compressed = {};
  private long records;
  private byte[] lastKey = {};

  private RecordFileReader(
      String file, DataFile expected, DigestInputStream stored, InputStream in) {
    this.file = file;
    this.expected = expected;
    this.stored = stored;
    this.in = in;
  }

  /// Opens a file that the manifest names.
  ///
  /// @throws BackupException if it is missing or has another size
  public static RecordFileReader open(BackupDirectory directory, DataFile expected)
      throws IOException {
    DigestInputStream stored =
        new DigestInputStream(
            new BufferedInputStream(directory.read(expected), BUFFER_BYTES),
            BackupDirectory.sha256());
    BackupKey key = directory.key();
    InputStream in = key == null ? stored : key.decrypting(stored, expected.name());
    RecordFileReader reader = new RecordFileReader(directory.show(expected), expected, stored, in);
    try {
      byte[] magic = reader.take(new byte[RecordFileWriter.MAGIC.length]);
      if (!Arrays.equals(magic, RecordFileWriter.MAGIC)) {
        throw reader.damaged("it does not begin like a file of records");
      }
      return reader;
    } catch (IOException | RuntimeException e) {
      reader.close();
      throw e;
    }
  }

  /// Returns the next block's records in a new array, or an empty array at the end.
  ///
  /// @throws BackupException if the block is corrupt, or if the file fails its final verification
  public byte[] block() throws IOException {
    byte[] header = new byte[RecordFileWriter.BLOCK_HEADER_BYTES];
    int read = read(header, header.length);
    if (read == 0) {
      finish();
      return new byte[0];
    }
    if (read < header.length) {
      throw damaged("it ends within a block");
    }
    ByteBuffer numbers = ByteBuffer.wrap(header);
    int size = numbers.getInt();
    int length = numbers.getInt();
    if (length <= 0 || length > RecordFileWriter.BLOCK_BYTES_MAX || size <= 0 || size > length) {
      throw damaged("a block's length is " + length);
    }
    byte[] block = new byte[length];
    if (size == length) {
      take(block);
    } else {
      expand(size, block);
    }
    CRC32C crc = new CRC32C();
    crc.update(block);
    if ((int) crc.getValue() != numbers.getInt()) {
      throw damaged("a block does not match its checksum");
    }
    count(block);
    return block;
  }

  private void expand(int size, byte[] block) throws IOException {
    if (compressed.length < size) {
      compressed = new byte[size];
    }
    if (read(compressed, size) < size) {
      throw damaged("it ends within a block");
    }
    long length;
    try {
      length = Zstd.decompressByteArray(block, 0, block.length, compressed, 0, size);
    } catch (ZstdException e) {
      throw damaged("a block cannot be decompressed: " + e.getMessage());
    }
    if (length != block.length) {
      throw damaged("a block is shorter than it says");
    }
  }

  /// Returns the number of records read so far.
  public long records() {
    return records;
  }

  private void count(byte[] block) {
    try {
      RecordReader record = new RecordReader(block);
      while (record.next()) {
        if (!ascends(lastKey, record)) {
          throw damaged("its records are not in key order");
        }
        lastKey = record.key();
        records++;
      }
    } catch (MalformedRecordsException e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
  }

  static boolean ascends(byte[] last, RecordReader record) {
    return Arrays.compareUnsigned(
            last, 0, last.length, record.buffer(), record.keyOffset(), record.valueOffset())
        < 0;
  }

  private void finish() throws IOException {
    if (records != expected.records()) {
      throw damaged("it has %d records instead of %d".formatted(records, expected.records()));
    }
    // The decrypting stream may not have consumed the whole file.
    var _ = stored.transferTo(OutputStream.nullOutputStream());
    String found = HexFormat.of().formatHex(stored.getMessageDigest().digest());
    if (!found.equals(expected.sha256())) {
      throw damaged("it does not match its checksum in the manifest");
    }
  }

  private byte[] take(byte[] bytes) throws IOException {
    if (read(bytes, bytes.length) < bytes.length) {
      throw damaged("it ends within a block");
    }
    return bytes;
  }

  private int read(byte[] bytes, int length) throws IOException {
    try {
      return in.readNBytes(bytes, 0, length);
    } catch (IOException e) {
      if (BackupKey.refused(e)) {
        throw damaged("it does not decrypt");
      }
      throw e;
    }
  }

  private BackupException damaged(String how) {
    return new BackupException(
        file + " is damaged: " + how + "; restore from another copy of the backup");
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
