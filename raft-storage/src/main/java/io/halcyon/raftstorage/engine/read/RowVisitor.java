package io.halcyon.raftstorage.engine.read;

import io.halcyon.raftstorage.engine.cache.DecodedBatch;

/// Consumes the rows of a batched scan in two steps. First the visitor decodes each batch into an
/// {@link DecodedBatch}. Then it receives that batch, or one that the store has cached from an
/// earlier scan.
public interface RowVisitor {
  /// Returns whether to include a key; other keys are skipped. Called for every key, so it must be
  /// cheap.
  boolean wants(byte[] key, int keyLength);

  /// Adds a row to the batch. The arrays are reused for the next row.
  ///
  /// @return whether the batch can take more rows
  boolean add(byte[] key, int keyLength, byte[] value, int valueOffset, int valueLength);

  /// Finishes the batch, which has at least one row.
  DecodedBatch finishBatch();

  /// Returns whether this visitor can use a cached batch, which another visitor may have decoded,
  /// instead of the rows.
  boolean accepts(DecodedBatch decoded);

  /// Returns whether the current batch, if it ends before a key, consists of the stored rows and
  /// nothing else. Otherwise it is neither taken from the scan cache nor added to it.
  default boolean isUnmodifiedBefore(byte[] end) {
    return true;
  }

  /// Consumes the next batch.
  ///
  /// @return whether to continue; false ends the page after this batch
  boolean take(DecodedBatch decoded);
}
