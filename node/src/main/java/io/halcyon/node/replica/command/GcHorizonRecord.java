package io.halcyon.node.replica.command;

import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// The metadata record that raises the GC horizon of every replica of a shard.
///
/// Layout: `timestamp (8)`.
public final class GcHorizonRecord {
  private static final byte[] NAME = "history".getBytes(StandardCharsets.UTF_8);

  private GcHorizonRecord() {}

  public static void write(long timestamp, EntryWriter entry) {
    entry.meta(NAME, ByteBuffer.allocate(Long.BYTES).putLong(timestamp).array());
  }

  /// Handles an applied metadata record. Called by the apply thread.
  public static void onMetadataApplied(byte[] name, byte[] value, ShardStore store) {
    if (Arrays.equals(name, NAME)) {
      store.gc().raiseHorizon(ByteBuffer.wrap(value).getLong());
    }
  }

  /// Raises the horizon of a store that was opened or replaced.
  public static void onStoreRestored(ShardStore store) {
    byte[] value = store.meta(NAME);
    if (value != null) {
      onMetadataApplied(NAME, value, store);
    }
  }
}
