package io.halcyon.raftstorage.engine.cache;

/// A batch of rows as decoded by a {@link RowVisitor}. The store may cache it, and give it to later
/// visitors instead of the rows until they change.
///
/// Immutable.
public interface DecodedBatch {
  /// Returns the approximate heap size.
  long bytes();

  /// Returns a batch that serves every visitor that this batch serves and, if possible, those that
  /// `earlier` serves.
  ///
  /// @param earlier a batch decoded from the same keys in the same state
  DecodedBatch merge(DecodedBatch earlier);
}
