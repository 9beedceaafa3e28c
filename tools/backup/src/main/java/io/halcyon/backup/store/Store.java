package io.halcyon.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;

/// A location that stores files, whose names may include folders (`data/x`). Thread-safe.
///
/// Methods throw {@link IOException} if the file system or object store fails.
public interface Store {
  /// Returns the location as an absolute path or as `s3://bucket/prefix`.
  String place();

  /// Returns a file's display name for messages.
  default String show(String name) {
    return place() + "/" + name;
  }

  /// Returns the size of a file in bytes; -1 only if the store has confirmed that there is none.
  long size(String name) throws IOException;

  /// Returns a time at or after the last write to a file, which must exist.
  Instant modified(String name) throws IOException;

  /// Returns the sizes of all files by their names, those in folders included.
  SortedMap<String, Long> sizes() throws IOException;

  /// Returns the names of all files, those in folders included.
  default List<String> files() throws IOException {
    return List.copyOf(sizes().keySet());
  }

  /// Reads a file from its beginning.
  ///
  /// @param size the file's size, as returned by {@link #size}
  InputStream read(String name, long size) throws IOException;

  /// Starts writing a file that must not exist. If another writer has created it, or is creating
  /// it, this method or {@link PendingFile#finish} throws {@link FileAlreadyExistsException}. An
  /// object store may accept the same contents again, or lack conditional writes.
  PendingFile create(String name) throws IOException;

  /// Creates a small file, as {@link #create(String)} does.
  default void create(String name, byte[] bytes) throws IOException {
    fill(create(name), bytes);
  }

  /// Starts writing a file that replaces any existing one.
  PendingFile write(String name) throws IOException;

  /// Writes a small file.
  default void write(String name, byte[] bytes) throws IOException {
    fill(write(name), bytes);
  }

  private static void fill(PendingFile pendingFile, byte[] bytes) throws IOException {
    try (pendingFile) {
      pendingFile.out().write(bytes);
      pendingFile.finish();
    }
  }

  /// Returns whether the location is empty.
  boolean isEmpty() throws IOException;

  /// Deletes a file if it exists.
  void remove(String name) throws IOException;

  /// Deletes a folder if it is empty. An object store has no folders.
  default void removeEmptyFolder(String name) throws IOException {}

  /// Deletes everything in this location. The named file is deleted first, so that the remainder of
  /// an interrupted deletion is recognizably incomplete.
  void delete(String first) throws IOException;

  /// Returns the immediate subdirectories, sorted by name.
  List<Store> below() throws IOException;

  /// Returns another store's location relative to this one, or its absolute location if they have
  /// no common root.
  String locate(Store other);

  /// Resolves a location that {@link #locate} returned.
  Store at(String location);
}
