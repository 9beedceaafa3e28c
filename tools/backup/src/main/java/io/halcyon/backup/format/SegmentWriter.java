package io.halcyon.backup.format;

import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import io.halcyon.backup.store.PendingFile;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;

/// Writes a {@link Segment}.
///
/// Layout: `"HALCYLG1 <cluster id> <file name>" as by writeUTF | (length (4) | records)... | 0 (4)
/// | SHA-256 of all before (32)`. The whole is compressed by Zstandard, then encrypted if there is
/// a key.
///
/// Blocks of different shards alternate, and records may repeat. For any timestamp, a key's last
/// record at or below it is the key's state then.
///
/// Thread-safe.
public final class SegmentWriter implements AutoCloseable {
  private static final int COMPRESSION = 1;

  private final PendingFile pendingFile;
  private final MessageDigest digest = BackupDirectory.sha256();
  private final DataOutputStream out;

  public SegmentWriter(BackupDirectory log, Segment segment, String clusterId) throws IOException {
    pendingFile = log.store().create(segment.file());
    try {
      BackupKey key = log.key();
      OutputStream stored =
          key == null ? pendingFile.out() : key.encrypting(pendingFile.out(), segment.file());
      out =
          new DataOutputStream(
              new DigestOutputStream(new ZstdOutputStreamNoFinalizer(stored, COMPRESSION), digest));
      out.writeUTF(header(segment, clusterId));
    } catch (IOException | RuntimeException e) {
      pendingFile.close();
      throw e;
    }
  }

  static String header(Segment segment, String clusterId) {
    return "HALCYLG1 " + clusterId + " " + segment.file();
  }

  public synchronized void block(byte[] records) throws IOException {
    if (records.length > RecordFileWriter.BLOCK_BYTES_MAX) {
      throw new IllegalArgumentException("a block of " + records.length + " bytes");
    }
    if (records.length > 0) {
      out.writeInt(records.length);
      out.write(records);
    }
  }

  /// Publishes the file atomically and durably.
  public synchronized void finish() throws IOException {
    out.writeInt(0);
    out.write(digest.digest());
    out.close();
    pendingFile.finish();
  }

  @Override
  public synchronized void close() throws IOException {
    try (pendingFile) {
      out.close();
    }
  }
}
