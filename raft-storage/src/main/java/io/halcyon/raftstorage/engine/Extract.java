package io.halcyon.raftstorage.engine;

/// What a {@link RowVisitor} has made of a batch of rows. The store may keep it, and hand it to
/// later visitors in place of those rows for as long as they do not change.
///
/// Immutable.
public interface Extract {
  /// Returns how much of the heap it takes, about.
  long bytes();

  /// Returns one that serves all whom this serves, and if possible those whom `earlier` does.
  ///
  /// @param earlier was made of the same keys in the same state
  Extract with(Extract earlier);
}
