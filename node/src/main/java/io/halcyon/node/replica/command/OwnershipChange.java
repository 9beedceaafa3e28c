package io.halcyon.node.replica.command;

import io.halcyon.core.failure.Failure;
import io.halcyon.raftstorage.entry.EntryWriter;
import org.jspecify.annotations.Nullable;

/// A change to a shard's ownership or related metadata. The leader evaluates it once all earlier
/// entries are applied.
public interface OwnershipChange {
  /// Writes the change into a dedicated entry.
  ///
  /// @return why the change is rejected, or null; a rejected change is not proposed
  @Nullable Failure write(EntryWriter entry);
}
