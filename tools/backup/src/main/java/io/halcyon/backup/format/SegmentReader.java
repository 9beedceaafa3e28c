package io.halcyon.backup.format;

import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.halcyon.backup.BackupException;
import io.halcyon.core.backup.MalformedRecordsException;
import io.halcyon.core.backup.RecordReader;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UTFDataFormatException;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads a file that {@link SegmentWriter} wrote. Some corruption is detected only at the end of
/// the file.
///
/// Used by one thread at a time.
public final class SegmentReader implements AutoCloseable {
  private final String file;
  private final MessageDigest digest = BackupDirectory.sha256();
  private final DataInputStream in;
  private RecordReader record = new RecordReader(new byte[0]);

  /// @throws BackupException if the file is missing or damaged
  public SegmentReader(BackupDirectory log, Segment segment, String clusterId) throws IOException {
    file = log.store().show(segment.file());
    long size = log.store().size(segment.file());
    if (size < 0) {
      throw new BackupException(file + " is missing");
    }
    InputStream stored = log.store().read(segment.file(), size);
    BackupKey key = log.key();
    InputStream compressed = key == null ? stored : key.decrypting(stored, segment.file());
    in =
        new DataInputStream(
            new DigestInputStream(new ZstdInputStreamNoFinalizer(compressed), digest));
    try {
      if (!in.readUTF().equals(SegmentWriter.header(segment, clusterId))) {
        in.close();
        throw damaged("it was written under another name, or for another cluster");
      }
    } catch (IOException e) {
      in.close();
      throw failed(e);
    }
  }

  /// Returns a reader positioned at the next record and valid until the next call; null at the end.
  ///
  /// @throws BackupException if the file is damaged or cannot be read
  public @Nullable RecordReader next() {
    try {
      while (!record.next()) {
        int length = in.readInt();
        if (length < 0 || length > RecordFileWriter.BLOCK_BYTES_MAX) {
          throw damaged("a block's length is " + length);
        }
        if (length == 0) {
          byte[] computed = digest.digest();
          if (!Arrays.equals(computed, in.readNBytes(computed.length + 1))) {
            throw damaged("it does not match its checksum");
          }
          return null;
        }
        byte[] block = new byte[length];
        in.readFully(block);
        record = new RecordReader(block);
      }
      return record;
    } catch (MalformedRecordsException e) {
      throw damaged(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private BackupException failed(IOException e) {
    if (BackupKey.refused(e)) {
      return damaged("it does not decrypt");
    }
    return e instanceof EOFException
            || e instanceof ZstdIOException
            || e instanceof UTFDataFormatException
        ? damaged("it is truncated or malformed")
        : new BackupException(file + " cannot be read: " + e.getMessage(), e);
  }

  private BackupException damaged(String how) {
    return new BackupException(
        file + " is damaged: " + how + "; restore an earlier moment, or from another copy");
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
