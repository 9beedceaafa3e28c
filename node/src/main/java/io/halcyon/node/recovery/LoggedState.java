package io.halcyon.node.recovery;

import com.google.protobuf.ByteString;
import io.halcyon.node.system.StateRecords;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.read.Version;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Finds the newest cluster state in the system shard's store and log entries, given in any order.
/// Not thread-safe.
final class LoggedState {
  // By timestamp. The newest may be from an entry that a checkpoint has superseded.
  private final NavigableMap<Long, ByteString> snapshots = new TreeMap<>();
  private ByteString head = ByteString.EMPTY;
  private long headTimestamp;

  void add(ShardStore store) {
    for (ByteString key : List.of(StateRecords.HEAD, StateRecords.SNAPSHOT)) {
      Version stored = store.newest(key.toByteArray());
      if (stored != null) {
        add(key, stored.timestamp(), ByteString.copyFrom(stored.value()));
      }
    }
  }

  void add(EntryReader entry) {
    while (entry.next()) {
      if (entry.kind() == EffectKind.PUT) {
        add(
            ByteString.copyFrom(entry.key()),
            entry.timestamp(),
            ByteString.copyFrom(entry.buffer(), entry.valueOffset(), entry.valueLength()));
      }
    }
  }

  private void add(ByteString key, long timestamp, ByteString value) {
    if (key.equals(StateRecords.SNAPSHOT)) {
      snapshots.put(timestamp, value);
    } else if (key.equals(StateRecords.HEAD) && timestamp > headTimestamp) {
      head = value;
      headTimestamp = timestamp;
    }
  }

  /// Returns the newest state; an empty one if there is none.
  ClusterState newest() {
    return StateRecords.NONE.read(head, () -> snapshots.descendingMap().values()).state();
  }

  /// Returns a log entry that supersedes all added states with `state`.
  byte[] replacement(long term, ClusterState state) {
    EntryWriter entry = new EntryWriter().begin(term);
    long at = headTimestamp + 1;
    StateRecords.NONE
        .writes(state)
        .forEach((key, value) ->
            entry.put(key.toByteArray(), at, 0, value.toByteArray(), 0, value.size()));
    return entry.finish(at, 0);
  }
}
