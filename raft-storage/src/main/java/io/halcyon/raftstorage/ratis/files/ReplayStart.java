package io.halcyon.raftstorage.ratis.files;

import io.halcyon.raftstorage.engine.format.AppliedPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/// Finds where the replay of a log into an empty store begins.
///
/// Release 0.2.0 could purge entry 0 before the store's first flush, possibly on every replica of a
/// shard. That entry only names the first members, which {@link MembersFile} keeps, so an empty
/// store already reflects it.
public final class ReplayStart {
  public static final AppliedPosition BEFORE_ENTRY_ZERO = new AppliedPosition(0, 0);

  private ReplayStart() {}

  /// Returns the position that an empty store has in a log that is not open yet.
  ///
  /// If entry 0 is missing, it gets the term of entry 1. That is either its true term or one in
  /// which no replica has an entry 0, so Raft's log matching property holds.
  public static AppliedPosition ofEmptyStore(Path current) throws IOException {
    List<Path> files = LogSegments.inOrder(current);
    List<LogEntryProto> entries =
        files.isEmpty() ? List.of() : LogSegments.entries(files.getFirst());
    return !entries.isEmpty() && entries.getFirst().getIndex() == 1
        ? new AppliedPosition(entries.getFirst().getTerm(), 0)
        : BEFORE_ENTRY_ZERO;
  }
}
