package io.halcyon.router.destination;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Tells whether routers see the same directory. A permanent marker file identifies it to a router
/// that joins later. A short-lived probe file tells it from a copy, which has the same marker.
record SharedDirectory(Path root) {
  private static final String MARKER = ".halcyon-destination";

  Path markerFile() {
    return root.resolve(MARKER);
  }

  /// Returns the marker's content; empty if there is none.
  ///
  /// @throws NoSuchFileException if the directory does not exist, as when a volume is not mounted
  String marker() throws IOException {
    Path marker = root.toRealPath().resolve(MARKER);
    return StrictFiles.exists(marker) ? Files.readString(marker, StandardCharsets.ISO_8859_1) : "";
  }

  /// Creates the marker if it is missing, and a probe. Returns the probe's number; 0 if the
  /// directory is read-only.
  long createProbe() throws IOException {
    boolean marked = !marker().isEmpty();
    if (!Files.isWritable(root)) {
      return 0;
    }
    if (!marked) {
      // Of two routers that both append, each then reads the same content.
      Files.writeString(
          markerFile(),
          Long.toHexString(Randomness.identity()) + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND,
          StandardOpenOption.SYNC);
      DurableFiles.force(root);
    }
    long number = Randomness.identity() | 1;
    Files.createFile(probe(number));
    return number;
  }

  boolean hasProbe(long number) throws IOException {
    return number == 0 || StrictFiles.exists(probe(number));
  }

  void deleteProbe(long number) throws IOException {
    if (number != 0) {
      Files.deleteIfExists(probe(number));
    }
  }

  private Path probe(long number) {
    return root.resolve(MARKER + "." + Long.toHexString(number));
  }

  /// Returns whether a path below the root stays there if symbolic links are followed.
  boolean contains(Path path) throws IOException {
    Path realRoot = root.toRealPath();
    // A link that leads nowhere is no way out, because no folder can be created through it.
    Path existing = path;
    while (!StrictFiles.exists(existing)) {
      existing = existing.resolve("..").normalize();
    }
    return existing.toRealPath().startsWith(realRoot);
  }
}
