package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// Recognizes a disk that fails to return stored data.
///
/// A read error is `Corrupted`, like a checksum mismatch, because the replica has to be replaced.
/// Unlike a mismatch it may be transient, so a replica that cannot be replaced is opened again.
/// Errors of writes and exhausted resources (file descriptors, space) are not read errors.
///
/// RocksDB and the JDK report `errno` only as text, which is matched here.
public final class ReadErrors {
  /// RocksDB names the system call only in its message. The text of `errno` depends on the locale.
  private static final Pattern ROCKSDB_READ =
      Pattern.compile("(?i)while (pread|reading|prefetching)");

  private static final Pattern ROCKSDB_OPEN =
      Pattern.compile("(?i)for random read|for sequentially reading|while stat");

  /// `EIO`, and how file systems report damaged metadata: `EUCLEAN` and `EBADMSG`.
  private static final Pattern MEDIUM =
      Pattern.compile("Input/output error|I/O error|Structure needs cleaning|Bad message");

  private ReadErrors() {}

  /// A stored file cannot be read.
  public static final class UnreadableFileException extends IOException {
    private static final long serialVersionUID = 1;

    UnreadableFileException(Path file, IOException cause) {
      super(file + ": " + cause.getMessage(), cause);
    }

    public Failure.Corrupted failure(ShardId shard) {
      return ReadErrors.failure(shard, String.valueOf(getMessage()));
    }
  }

  /// Reads one file, and does no other I/O.
  @FunctionalInterface
  public interface Read<T> {
    T run() throws IOException;
  }

  /// Returns whether a failure is a read error.
  public static boolean isReadError(Failure failure) {
    return failure instanceof Failure.Corrupted damage && damage.origin() == Failure.Origin.READ;
  }

  /// Returns whether a file exists.
  ///
  /// @throws UnreadableFileException on a read error
  public static boolean exists(Path file) throws IOException {
    return reading(file, () -> StrictFiles.exists(file));
  }

  /// Returns a file's content.
  ///
  /// @throws UnreadableFileException on a read error
  public static byte[] readAllBytes(Path file) throws IOException {
    return reading(file, () -> Files.readAllBytes(file));
  }

  /// Runs a read of `file`.
  ///
  /// @throws UnreadableFileException on a read error
  public static <T> T reading(Path file, Read<T> read) throws IOException {
    try {
      return read.run();
    } catch (IOException e) {
      // The JDK has subclasses for failures to open, interrupts and ends of files.
      boolean ofRead = e.getClass() == IOException.class && !isDirectory(file, e);
      if (ofRead || MEDIUM.matcher(e.toString()).find()) {
        throw new UnreadableFileException(file, e);
      }
      throw e;
    }
  }

  /// Reading a directory throws the same exception as a read error.
  private static boolean isDirectory(Path file, IOException failedRead) {
    try {
      return StrictFiles.isDirectory(file);
    } catch (IOException e) {
      failedRead.addSuppressed(e);
      return false;
    }
  }

  /// Returns whether the message of RocksDB's `IOError` is that of a read error.
  static boolean describesReadError(String message) {
    return ROCKSDB_READ.matcher(message).find()
        || (ROCKSDB_OPEN.matcher(message).find() && MEDIUM.matcher(message).find());
  }

  static Failure.Corrupted failure(ShardId shard, String detail) {
    return new Failure.Corrupted(shard, "read error: " + detail, Failure.Origin.READ);
  }
}
