package io.halcyon.raftstorage.log;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import java.io.IOException;
import java.nio.file.Path;

/// Fetches a checkpoint of another replica's store, for a replica whose next log entries have been
/// purged everywhere. Called on a dedicated thread. May block, including to wait for other fetches.
public interface CheckpointSource {
  /// Copies a checkpoint of `shard` from node `from` to the directory `into`. Files left by an
  /// earlier attempt are reused or deleted. Stops promptly when its thread is interrupted.
  ///
  /// @param minIndex the checkpoint must cover the log at least up to this index
  /// @throws IOException if the checkpoint could not be fetched completely; the log retries later
  void fetch(ShardId shard, NodeId from, long minIndex, Path into) throws IOException;
}
