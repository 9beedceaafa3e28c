package io.halcyon.raftstorage.engine;

/// Takes the rows of a walk in two steps: it makes an {@link Extract} of each batch of them, and is
/// then given that, or one that the store has kept from an earlier walk.
public interface RowVisitor {
  /// Returns whether a key is to be shown; others are passed over. Cheap: called for every key.
  boolean wants(byte[] key, int keyLength);

  /// Adds a row to the batch. The arrays are reused for the next row.
  ///
  /// @return whether the batch may be longer
  boolean add(byte[] key, int keyLength, byte[] value, int valueOffset, int valueLength);

  /// Ends the batch, which has a row at least.
  Extract extract();

  /// Returns whether what somebody has made of some rows is as good as the rows that this wants.
  boolean accepts(Extract extract);

  /// Takes the next rows.
  ///
  /// @return whether to go on; false ends the page behind them
  boolean take(Extract extract);
}
