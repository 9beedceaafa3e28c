package io.halcyon.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;

/// A place with files, whose names may have folders before them (`data/x`). Thread-safe.
///
/// Methods throw {@link IOException} if the directory or the bucket does not do what it should.
public interface Store {
  /// Returns the place as people write it: an absolute path, or `s3://bucket/prefix`.
  String place();

  /// Returns how a file of this place is named in messages.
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
  /// @param size of the file, as {@link #size} has said
  InputStream read(String name, long size) throws IOException;

  /// Begins a file.
  PendingFile write(String name) throws IOException;

  /// Writes a small file.
  default void write(String name, byte[] bytes) throws IOException {
    try (PendingFile pendingFile = write(name)) {
      pendingFile.out().write(bytes);
      pendingFile.finish();
    }
  }

  /// Returns whether there is nothing at all.
  boolean isEmpty() throws IOException;

  /// Deletes a file, if it is there.
  void remove(String name) throws IOException;

  /// Deletes everything here; first the file that is named, so that what is left is seen to be
  /// incomplete if this is interrupted.
  void delete(String first) throws IOException;

  /// Returns the places directly below, in the order of their names.
  List<Store> below() throws IOException;

  /// Returns where another place is, as seen from this one; the whole place if they have nothing in
  /// common.
  String locate(Store other);

  /// Returns the place that {@link #locate} has described.
  Store at(String location);
}
