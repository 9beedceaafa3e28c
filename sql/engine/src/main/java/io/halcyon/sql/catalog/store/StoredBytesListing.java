package io.halcyon.sql.catalog.store;

/// Gives system views the sizes of all databases and owners, without privilege checks.
public interface StoredBytesListing {
  /// Blocks.
  StoredBytes storedBytes();
}
