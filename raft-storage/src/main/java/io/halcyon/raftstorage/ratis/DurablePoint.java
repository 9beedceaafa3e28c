package io.halcyon.raftstorage.ratis;

import io.halcyon.raftstorage.engine.format.AppliedPosition;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;

/// The store's durable position, presented to Ratis as a snapshot. Replay starts after it, and the
/// log may be purged up to it. It has no files, because followers fetch checkpoints instead.
record DurablePoint(TermIndex position) implements SnapshotInfo {
  static DurablePoint of(AppliedPosition durable) {
    return new DurablePoint(TermIndex.valueOf(durable.term(), durable.index()));
  }

  @Override
  public TermIndex getTermIndex() {
    return position;
  }

  @Override
  public List<FileInfo> getFiles() {
    return List.of();
  }
}
