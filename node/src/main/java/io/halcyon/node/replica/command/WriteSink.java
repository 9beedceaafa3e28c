package io.halcyon.node.replica.command;

/// Receives the effects of evaluating a command.
interface WriteSink {
  /// Sets a key as of `timestamp`. The value is a slice that is not changed afterwards.
  ///
  /// @param expiresAtMillis the physical time from which the key counts as absent; 0 for never
  void put(byte[] key, long timestamp, long expiresAtMillis, byte[] buffer, int offset, int length);

  void delete(byte[] key, long timestamp);

  /// Sets keys that have no version yet and that no reader knows of.
  ///
  /// @param pairs keys and values, in the layout of {@link io.halcyon.core.wire.PairWriter}
  void load(byte[] pairs, long timestamp);
}
