package io.halcyon.node.replica.write;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.replica.command.Command;
import org.jspecify.annotations.Nullable;

/// Checks a write of moving tokens' records against the token move in progress.
public interface RecordsCheck {
  /// Returns why the records must not be written or removed, or null. Called by the shard's
  /// executor.
  @Nullable Failure check(Command.Records records);
}
