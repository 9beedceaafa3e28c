package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.failure.Failure;
import io.halcyon.raftstorage.engine.ingest.StagedFiles;

/// Implemented by a state machine whose entries may ingest staged files.
public interface StagedFileOwner {
  StagedFiles staged();

  /// Called when a file that the log references is missing or damaged. Must not block.
  void stagedFileDamaged(Failure.Corrupted damage);
}
