package io.halcyon.core.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// Changes of files that are on disk when the call returns, and happen as a whole or not at all.
public final class DurableFiles {
  private DurableFiles() {}

  /// Forces a file's content to disk, or which names a directory has.
  public static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /// Makes a directory and those above it, as far as they are not there.
  public static void createDirectories(Path directory) throws IOException {
    Path above = directory.toAbsolutePath().getParent();
    if (above != null && !StrictFiles.isDirectory(directory)) {
      createDirectories(above);
      Files.createDirectories(directory);
      force(above);
    }
  }

  /// Gives a file or directory another name in a directory that exists; a file there is replaced.
  /// Its content has been forced to disk before.
  public static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    Path names = to.toAbsolutePath().getParent();
    if (names != null) {
      force(names);
    }
  }

  /// Writes a file, or replaces what it holds. Not for several threads at once.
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
