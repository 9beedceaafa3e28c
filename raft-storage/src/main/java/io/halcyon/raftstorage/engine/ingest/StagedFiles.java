package io.halcyon.raftstorage.engine.ingest;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.entry.Ingestion;
import io.halcyon.raftstorage.entry.SstFile;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The SST files that a replica's log entries reference, in a directory next to its store
/// (docs/internals/ingestion.md). A file gets its final name only when it is complete and synced.
///
/// Thread-safe. All methods except {@link #retention} block on the disk.
public final class StagedFiles implements AutoCloseable {
  /// The directory's name is the store's name with this suffix.
  public static final String SUFFIX = ".staged";

  private static final Pattern NAME = Pattern.compile("([0-9a-f]{32})\\.sst");

  private final ShardId shard;
  private final Path directory;
  private final FileRetention retention = new FileRetention();

  /// Keeps the directory's file names consistent with the retention state.
  private final ReentrantLock names = new ReentrantLock();

  @GuardedBy("names")
  private boolean closed;

  private StagedFiles(ShardId shard, Path directory) {
    this.shard = shard;
    this.directory = directory;
  }

  /// Finds the staged files of a store, and deletes partial ones. The directory is created with the
  /// first file.
  public static StagedFiles open(ShardId shard, Path store) throws IOException {
    var staged = new StagedFiles(shard, directoryOf(store));
    if (StrictFiles.isDirectory(staged.directory)) {
      try (var paths = Files.newDirectoryStream(staged.directory)) {
        for (Path path : paths) {
          staged.recover(path);
        }
      }
      // The process may have been killed between a rename or deletion and the directory's sync.
      DurableFiles.force(staged.directory);
      DurableFiles.force(staged.directory.resolve(".."));
    }
    return staged;
  }

  private void recover(Path path) throws IOException {
    Matcher name = NAME.matcher(path.getFileName().toString());
    if (name.matches()) {
      SstFile file = SstFile.decode(ByteBuffer.wrap(HexFormat.of().parseHex(name.group(1))));
      retention.staged(file);
      retention.claimAnywhere(file);
    } else {
      Files.deleteIfExists(path);
    }
  }

  static Path directoryOf(Path store) {
    return store.resolveSibling(store.getFileName() + SUFFIX);
  }

  static Path path(Path directory, SstFile file) {
    ByteBuffer name = ByteBuffer.allocate(SstFile.ENCODED_BYTES);
    file.encode(name);
    return directory.resolve(HexFormat.of().formatHex(name.array()) + ".sst");
  }

  /// Lists the directory, partial files included, and makes the deletions so far durable.
  public List<Path> list() throws IOException {
    if (!StrictFiles.isDirectory(directory)) {
      return List.of();
    }
    try (var paths = Files.list(directory)) {
      List<Path> files = paths.toList();
      DurableFiles.force(directory);
      return files;
    }
  }

  public FileRetention retention() {
    return retention;
  }

  /// Builds a durable file with versions of `pairs` at `timestamp`.
  ///
  /// @param pairs at least one, in the layout of `PairWriter`; the last of equal keys counts
  public Ingestion build(SstWriter writer, byte[] pairs, long timestamp) throws IOException {
    var sorted = new SortedPairs(pairs);
    Path partial = newPartial();
    try {
      writer.writeSst(sorted, timestamp, partial);
      SstFile file = describe(Randomness.identity(), partial);
      publish(partial, file);
      return new Ingestion(file, timestamp, sorted.first(), sorted.last());
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /// Durably stores a file received from the leader. Idempotent.
  ///
  /// @param content backed by an array
  /// @throws IOException if the content does not match its checksum, or the write fails
  public void receive(SstFile file, ByteBuffer content) throws IOException {
    if (!file.matches(content)) {
      throw new IOException("the received " + file + " does not match its length or checksum");
    }
    if (retention.contains(file)) {
      return;
    }
    Path partial = newPartial();
    try (var out = new FileOutputStream(partial.toFile())) {
      out.write(content.array(), content.arrayOffset() + content.position(), content.remaining());
      out.getFD().sync();
      publish(partial, file);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private Path newPartial() throws IOException {
    names.lock();
    try {
      requireOpen();
      DurableFiles.createDirectories(directory);
      return directory.resolve(Long.toHexString(Randomness.identity()) + ".partial");
    } finally {
      names.unlock();
    }
  }

  private void publish(Path partial, SstFile file) throws IOException {
    names.lock();
    try {
      requireOpen();
      DurableFiles.move(partial, path(directory, file));
      retention.staged(file);
    } finally {
      names.unlock();
    }
  }

  @GuardedBy("names")
  private void requireOpen() throws IOException {
    if (closed) {
      throw new IOException("the replica of " + shard + " is closed");
    }
  }

  /// Returns a file's verified content.
  ///
  /// @throws HalcyonException with `Corrupted` if it is missing, damaged or unreadable, and with
  ///   `Unavailable` for other I/O errors
  public byte[] read(SstFile file) {
    Path path = path(directory, file);
    byte[] content = reading(shard, path, () -> readAll(path));
    if (!file.matches(ByteBuffer.wrap(content))) {
      throw damaged(shard, path);
    }
    return content;
  }

  /// Like {@link #read}, without holding the content in memory.
  static void verify(ShardId shard, Path path, SstFile file) {
    if (!reading(shard, path, () -> describe(file.id(), path)).equals(file)) {
      throw damaged(shard, path);
    }
  }

  private static HalcyonException damaged(ShardId shard, Path path) {
    return new HalcyonException(
        new Failure.Corrupted(shard, "staged file " + path + " does not match its checksum"));
  }

  private static <T> T reading(ShardId shard, Path path, ReadErrors.Read<T> read) {
    try {
      return ReadErrors.reading(path, read);
    } catch (ReadErrors.UnreadableFileException e) {
      throw new HalcyonException(e.failure(shard), e);
    } catch (IOException e) {
      throw new HalcyonException(
          isMissing(path, e)
              ? new Failure.Corrupted(shard, "staged file " + path + " is missing")
              : new Failure.Unavailable("staged file " + path + " cannot be read: " + e),
          e);
    }
  }

  private static boolean isMissing(Path path, IOException failedRead) {
    try {
      return !StrictFiles.exists(path);
    } catch (IOException e) {
      failedRead.addSuppressed(e);
      return false;
    }
  }

  /// A channel would leave each thread with a direct buffer of the file's size.
  private static byte[] readAll(Path path) throws IOException {
    try (var in = new FileInputStream(path.toFile())) {
      return in.readAllBytes();
    }
  }

  private static SstFile describe(long id, Path path) throws IOException {
    try (var in = new FileInputStream(path.toFile())) {
      return SstFile.of(id, in);
    }
  }

  /// Deletes the files that {@link FileRetention#sweep} releases.
  public void sweep(long firstIndex, LongSupplier lastIndex) throws IOException {
    names.lock();
    try {
      if (!closed) {
        for (SstFile file : retention.sweep(firstIndex, lastIndex)) {
          Files.deleteIfExists(path(directory, file));
        }
      }
    } finally {
      names.unlock();
    }
  }

  /// No file is published or deleted after this returns.
  @Override
  public void close() {
    names.lock();
    try {
      closed = true;
    } finally {
      names.unlock();
    }
  }
}
