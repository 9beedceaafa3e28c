package io.halcyon.raftstorage.ratis;

import io.halcyon.raftstorage.log.StoreDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// An atomic copy of directories that are in use, as `kill -9` would leave them.
final class CrashImage {

  private final List<Path> roots;

  /// Parents come first; a directory has no content.
  private final Map<Path, Optional<ByteBuffer>> content;

  private CrashImage(List<Path> roots, Map<Path, Optional<ByteBuffer>> content) {
    this.roots = roots;
    this.content = content;
  }

  /// Reads until nothing has changed between two readings: the "double collect" of Afek et al.,
  /// "Atomic Snapshots of Shared Memory" (1993).
  static CrashImage of(List<Path> roots) {
    var last = read(roots);
    while (true) {
      var next = read(roots);
      if (next.isPresent() && next.equals(last)) {
        return new CrashImage(roots, next.get());
      }
      last = next;
    }
  }

  private static Optional<Map<Path, Optional<ByteBuffer>>> read(List<Path> roots) {
    Map<Path, Optional<ByteBuffer>> content = new TreeMap<>();
    try {
      for (Path root : roots) {
        if (Files.exists(root)) {
          read(root, content);
        }
      }
      return Optional.of(content);
    } catch (NoSuchFileException deletedMeanwhile) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void read(Path path, Map<Path, Optional<ByteBuffer>> into) throws IOException {
    if (!Files.isDirectory(path)) {
      into.put(path, Optional.of(ByteBuffer.wrap(Files.readAllBytes(path))));
      return;
    }
    into.put(path, Optional.empty());
    try (var children = Files.newDirectoryStream(path)) {
      for (Path child : children) {
        read(child, into);
      }
    }
  }

  /// Restores the directories to this image. The files must not be open.
  void restore() {
    try {
      for (Path root : roots) {
        StoreDirectory.deleteTree(root);
      }
      for (var each : content.entrySet()) {
        if (each.getValue().isPresent()) {
          Files.write(each.getKey(), each.getValue().get().array());
        } else {
          Files.createDirectory(each.getKey());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
