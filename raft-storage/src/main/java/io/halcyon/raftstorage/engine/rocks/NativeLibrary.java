package io.halcyon.raftstorage.engine.rocks;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/// Extracts RocksDB's native library from its jar, loads it and deletes the copy. RocksDB itself
/// deletes the copy only at a clean exit, so a node in a crash loop would fill the temporary
/// directory until it could not start.
final class NativeLibrary {
  private static boolean loaded;

  private NativeLibrary() {}

  /// Loads the library. Idempotent.
  ///
  /// @throws UncheckedIOException if the library cannot be written to the temporary directory
  static synchronized void load() {
    if (loaded) {
      return;
    }
    try {
      Path directory = Files.createTempDirectory("halcyon-rocksdb");
      try {
        NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
      } finally {
        delete(directory.toFile());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "RocksDB cannot be unpacked; name a directory with free space in -Djava.io.tmpdir", e);
    }
    RocksDB.loadLibrary();
    loaded = true;
  }

  /// Windows refuses to delete a library that is in use.
  private static void delete(File file) {
    File[] content = file.listFiles();
    if (content != null) {
      Arrays.stream(content).forEach(NativeLibrary::delete);
    }
    if (!file.delete()) {
      file.deleteOnExit();
    }
  }
}
