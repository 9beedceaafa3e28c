package io.halcyon.raftstorage.engine;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.format.SplitPoint;
import io.halcyon.raftstorage.engine.maintenance.CheckpointFiles;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.raftstorage.engine.purge.DiscardedTokens;
import io.halcyon.raftstorage.engine.purge.PurgeRanges;
import io.halcyon.raftstorage.engine.purge.StorePurge;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.ThreadCompactionFilter;
import io.halcyon.raftstorage.engine.write.StoreWriter;
import java.nio.file.Path;
import java.util.Optional;

/// The operations of a store that a shard split needs. Threads and failures are as for {@link
/// ShardStore}.
public final class StoreSplits {
  private final Database database;
  private final StoreWriter writer;
  private final StorePurge purge;

  StoreSplits(Database database, StoreWriter writer) {
    this.database = database;
    this.writer = writer;
    this.purge = newPurge(StorePurge.STEP_BYTES, ThreadCompactionFilter.isSupported());
  }

  StorePurge newPurge(long stepBytes, boolean filters) {
    return new StorePurge(database, writer.discarded(), writer::flush, stepBytes, filters);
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

  public DiscardedTokens discarded() {
    return writer.discarded();
  }

  /// Returns this replica's purge of the {@link #discarded} tokens.
  public StorePurge purge() {
    return purge;
  }

  /// Returns the effects that delete the records of `tokens` from the next part of every replica.
  ///
  /// @param cursor where the previous page ended; empty for the first
  /// @param readBytesMax the approximate number of bytes that each replica reads to apply the
  ///   effects
  public RecordPage planPurge(TokenSet tokens, byte[] cursor, int readBytesMax) {
    database.gate().enter();
    try {
      return new PurgeRanges(database, writer.discarded()).plan(tokens, cursor, readBytesMax);
    } finally {
      database.gate().leave();
    }
  }

  /// Rewrites the files that hold deleted records. Blocks for a long time, and fails if the store
  /// is closed meanwhile.
  public void compact() {
    database.gate().enter();
    try {
      database.compact();
    } finally {
      database.gate().leave();
    }
  }
}
