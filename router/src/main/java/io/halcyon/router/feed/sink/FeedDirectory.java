package io.halcyon.router.feed.sink;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A directory of files with a feed's lines, and the feed position after the last of them.
///
/// A file is written under a temporary name, synced, recorded in `position.json` together with the
/// position after it, and only then renamed. After a crash, the next process completes the rename
/// of a recorded file and rewrites an unrecorded one. So no line is lost or appears in two files,
/// even if a consumer removes files as soon as they appear.
///
/// Owned by one thread; a lock keeps other processes out.
public final class FeedDirectory implements FeedSink {
  private static final String POSITION = "position.json";
  private static final String LOCK = "lock";
  private static final String PART = ".part";
  private static final ObjectMapper JSON = new ObjectMapper();

  /// The directories that this process has locked. Closing any channel of a file would release the
  /// process's lock on it, so a second one is never opened.
  private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final String follows;
  private final FileChannel lock;
  private String position = "";
  private long last;
  private @Nullable FileChannel open;
  private long bytes;
  private boolean closed;

  private FeedDirectory(Path directory, String follows, FileChannel lock) {
    this.directory = directory;
    this.follows = follows;
    this.lock = lock;
  }

  /// Opens a new or existing directory.
  ///
  /// @param follows the feed's source, as JSON; a directory holds only one feed
  /// @throws IOException if another process writes there, or the directory holds another feed
  public static FeedDirectory open(Path directory, String follows) throws IOException {
    Files.createDirectories(directory);
    Path real = directory.toRealPath();
    if (!LOCKED.add(real)) {
      throw inUse(directory);
    }
    FileChannel lock = null;
    boolean opened = false;
    try {
      lock =
          FileChannel.open(real.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (lock.tryLock() == null) {
        throw inUse(directory);
      }
      FeedDirectory feed = new FeedDirectory(real, follows, lock);
      feed.recover();
      opened = true;
      return feed;
    } finally {
      if (!opened) {
        unlock(real, lock);
      }
    }
  }

  private static IOException inUse(Path directory) {
    return new IOException("another process writes a feed to " + directory);
  }

  private static void unlock(Path directory, @Nullable FileChannel lock) throws IOException {
    try {
      if (lock != null) {
        lock.close();
      }
    } finally {
      LOCKED.remove(directory);
    }
  }

  /// Returns whether a directory is missing, is empty, or has been opened for a feed.
  public static boolean mayOpen(Path directory) throws IOException {
    return StrictFiles.list(directory).isEmpty() || StrictFiles.exists(directory.resolve(LOCK));
  }

  /// Returns whether a feed has committed to a directory.
  public static boolean hasPosition(Path directory) throws IOException {
    return StrictFiles.exists(directory.resolve(POSITION));
  }

  private void recover() throws IOException {
    Path known = directory.resolve(POSITION);
    if (StrictFiles.exists(known)) {
      JsonNode read = JSON.readTree(Files.readAllBytes(known));
      if (!read.path("follows").equals(JSON.readTree(follows))) {
        throw new SinkMismatchException(
            directory + " holds another feed: use another directory for this one");
      }
      position = read.path("position").asText();
      last = read.path("file").asLong();
      if (StrictFiles.exists(part(last))) {
        publish(last);
      }
    }
    try (DirectoryStream<Path> begun = Files.newDirectoryStream(directory, "*" + PART)) {
      for (Path unfinished : begun) {
        Files.delete(unfinished);
      }
    }
  }

  @Override
  public String position() {
    return position;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public void write(String line) throws IOException {
    FileChannel file = open;
    if (file == null) {
      file =
          FileChannel.open(part(last + 1), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      open = file;
    }
    byte[] text = (line + "\n").getBytes(StandardCharsets.UTF_8);
    write(file, text);
    bytes += text.length;
  }

  private static void write(FileChannel file, byte[] text) throws IOException {
    var left = java.nio.ByteBuffer.wrap(text);
    while (left.hasRemaining()) {
      var _ = file.write(left);
    }
  }

  /// Closes the current file, if there is one, and advances the position past it.
  @Override
  public void advance(String behind) throws IOException {
    FileChannel file = open;
    if (file != null) {
      file.force(true);
      file.close();
      open = null;
      bytes = 0;
      last++;
    }
    JsonNode state = FeedLines.state(follows, behind).put("file", last);
    DurableFiles.write(
        directory.resolve(POSITION), (state + "\n").getBytes(StandardCharsets.UTF_8));
    position = behind;
    if (file != null) {
      publish(last);
    }
  }

  private void publish(long number) throws IOException {
    DurableFiles.move(part(number), directory.resolve(name(number)));
  }

  private Path part(long number) {
    return directory.resolve(name(number) + PART);
  }

  private static String name(long number) {
    return "changes-%08d.jsonl".formatted(number);
  }

  /// Leaves an unrecorded file for the next process to clean up.
  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    FileChannel file = open;
    try {
      if (file != null) {
        file.close();
      }
    } finally {
      unlock(directory, lock);
    }
  }
}
