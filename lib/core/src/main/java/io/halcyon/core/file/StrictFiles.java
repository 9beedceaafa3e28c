package io.halcyon.core.file;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Existence checks for which only "no such file" means absent; any other error is thrown.
///
/// `Files.exists` and the like also return false on an I/O error, a stale NFS handle or a missing
/// permission. A caller would then delete or replace data that is still there.
public final class StrictFiles {
  private StrictFiles() {}

  /// Returns the attributes of a file or directory; empty if it does not exist.
  public static Optional<BasicFileAttributes> attributes(Path path, LinkOption... options)
      throws IOException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class, options));
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
  }

  public static boolean exists(Path path, LinkOption... options) throws IOException {
    return attributes(path, options).isPresent();
  }

  public static boolean isDirectory(Path path) throws IOException {
    return attributes(path).filter(BasicFileAttributes::isDirectory).isPresent();
  }

  public static boolean isRegularFile(Path path) throws IOException {
    return attributes(path).filter(BasicFileAttributes::isRegularFile).isPresent();
  }

  /// Returns the size of a file in bytes; 0 if it does not exist.
  public static long sizeOrZero(Path file) throws IOException {
    return attributes(file).map(BasicFileAttributes::size).orElse(0L);
  }

  /// Returns the entries of a directory, sorted; none if it does not exist.
  public static List<Path> list(Path directory) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
      stream.forEach(entries::add);
    } catch (NoSuchFileException absent) {
      return List.of();
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    Collections.sort(entries);
    return List.copyOf(entries);
  }
}
