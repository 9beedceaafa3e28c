package io.halcyon.core.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// Atomic file operations that are durable when the call returns.
public final class DurableFiles {
  private DurableFiles() {}

  /// Fsyncs a file's content or a directory's entries.
  public static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /// Creates a directory and any missing parents.
  public static void createDirectories(Path directory) throws IOException {
    Path above = directory.toAbsolutePath().getParent();
    if (above != null && !StrictFiles.isDirectory(directory)) {
      createDirectories(above);
      Files.createDirectories(directory);
      force(above);
    }
  }

  /// Renames a file or directory into an existing directory, replacing any file at the target. The
  /// caller must have fsynced the content.
  public static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    Path names = to.toAbsolutePath().getParent();
    if (names != null) {
      force(names);
    }
  }

  /// Creates or replaces a file. Concurrent calls for the same file are not safe.
  public static void write(Path file, byte[] content) throws IOException {
    Path aside = file.resolveSibling(file.getFileName() + ".new");
    try (FileChannel channel =
        FileChannel.open(
            aside,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      ByteBuffer left = ByteBuffer.wrap(content);
      while (left.hasRemaining()) {
        channel.write(left);
      }
      channel.force(true);
    }
    move(aside, file);
  }
}
