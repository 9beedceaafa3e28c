package io.halcyon.raftstorage.engine;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/// Loads RocksDB's library, which has to be copied out of its jar for that. RocksDB itself deletes
/// the copy when the process ends orderly, so a node that crashes again and again would fill the
/// temporary directory, until it cannot start any more.
final class NativeLibrary {
  private static boolean loaded;

  private NativeLibrary() {}

  /// Does nothing the second time.
  ///
  /// @throws UncheckedIOException if the temporary directory cannot take it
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

  /// Windows refuses that for a library in use.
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
