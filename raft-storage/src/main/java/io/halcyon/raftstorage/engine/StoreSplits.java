package io.halcyon.raftstorage.engine;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.format.SplitPoint;
import io.halcyon.raftstorage.engine.maintenance.CheckpointFiles;
import io.halcyon.raftstorage.engine.move.PurgeRanges;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.write.StoreWriter;
import java.nio.file.Path;
import java.util.Optional;

/// The operations of a store that a shard split needs. Threads and failures are as for {@link
/// ShardStore}.

public final class StoreSplits {
  private final Database database;
  private final StoreWriter writer;

  StoreSplits(Database database, StoreWriter writer) {
    this.database = database;
    this.writer = writer;
  }

  /// Returns the child if the last applied entry splits this shard. Only then is a checkpoint of
  /// this store the child's initial state.
  public Optional<ShardId> child() {
    database.gate().enter();
    try {
      return Optional.ofNullable(database.get(ColumnFamily.META, MetaKeys.SPLIT))
          .map(SplitPoint::decode)
          .filter(split -> split.parent().equals(database.shard()))
          .filter(split -> split.index() == writer.applied().index())
          .map(SplitPoint::child);
    } finally {
      database.gate().leave();
    }
  }

  /// Flushes the store and hard-links a durable checkpoint into `target`, which must not exist.
  public void link(Path target) {
    database.gate().enter();
    try {
      writer.flush();
      CheckpointFiles.link(database, target);
    } finally {
      database.gate().leave();
    }
  }

  /// Returns the effects that purge the records of `tokens` from the next part of the store.
  ///
  /// @param cursor where the previous page ended; empty for the first
  /// @param readBytesMax the approximate number of bytes that each replica reads to apply the
  ///   effects
  public RecordPage planPurge(TokenSet tokens, byte[] cursor, int readBytesMax) {
    database.gate().enter();
    try {
      return new PurgeRanges(database).plan(tokens, cursor, readBytesMax);
    } finally {
      database.gate().leave();
    }
  }

  /// Rewrites the files that hold purged records. Blocks for a long time, and fails if the store is
  /// closed meanwhile.
  public void compact() {
    database.gate().enter();
    try {
      database.compact();
    } finally {
      database.gate().leave();
    }
  }
}
