package io.halcyon.sql.storage;

import java.util.function.Supplier;

/// Measures and classifies the load that a transaction puts on the shards.
public interface LoadAccounting {
  /// Starts counting shard requests, and returns a supplier of the traffic since this call.
  Supplier<Traffic> meter();

  /// Declares that the transaction does bulk work from now on, which shards do not count as load.
  void markBulk();
}
