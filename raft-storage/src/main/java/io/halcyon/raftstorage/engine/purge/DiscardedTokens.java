package io.halcyon.raftstorage.engine.purge;

import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.StoreProperties;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/// The tokens whose records no longer belong to a store's replicated state, and how far this
/// replica has removed them.
///
/// The set is a named metadata record, so all replicas agree on it at each index. Each replica
/// drops the records at its own pace ({@link StorePurge}), and its checksum skips them. A token
/// leaves the set only after `PURGE` effects have covered all keys, so that no replica has a record
/// of it left (R5).
///
/// Thread-safe. Changes hold the lock of the store's writer, and the caller is inside the gate.
public final class DiscardedTokens {
  private static final byte[] NAME = "discarded".getBytes(StandardCharsets.UTF_8);
  private static final int PAGE_BYTES = 1 << 20;

  /// @param sequence RocksDB's sequence number when tokens were last added; 0 if that was before
  ///   the store was opened. Older snapshots may still need the records
  record State(TokenSet tokens, PurgeProgress progress, long sequence) {}

  private final Database database;
  private final Lock writerLock;
  private volatile State state;

  public DiscardedTokens(Database database, Lock writerLock) {
    this.database = database;
    this.writerLock = writerLock;
    byte[] tokens = database.get(ColumnFamily.META, MetaKeys.named(NAME));
    byte[] progress = database.get(ColumnFamily.META, MetaKeys.PURGE_PROGRESS);
    state =
        new State(
            tokens == null ? TokenSet.EMPTY : TokenSet.decode(ByteBuffer.wrap(tokens)),
            progress == null ? PurgeProgress.FINISHED : PurgeProgress.decode(progress),
            0);
  }

  /// Adds the effect that replaces the set.
  public static void write(TokenSet tokens, EntryWriter entry) {
    entry.meta(NAME, tokens.encode());
  }

  /// Returns whether a named metadata record is the set.
  public static boolean isNamed(byte[] name) {
    return Arrays.equals(name, NAME);
  }

  /// Returns the replicated set.
  public TokenSet all() {
    return state.tokens();
  }

  /// Returns the tokens of which this replica may still have records.
  public TokenSet unpurged() {
    return state.progress().tokens();
  }

  /// Returns the approximate size of the files that still mix records of {@link #unpurged} with
  /// others.
  public long unpurgedBytes() {
    return state.progress().unreadBytes();
  }

  State state() {
    return state;
  }

  /// Applies a {@link EffectKind#META} effect that replaces the set, before its batch is written. A
  /// compaction therefore stops dropping a token's records before new ones can reach a file.
  public void apply(EntryReader effect, BatchBuffer batch) {
    TokenSet tokens =
        TokenSet.decode(
            ByteBuffer.wrap(effect.buffer(), effect.valueOffset(), effect.valueLength()));
    State before = state;
    TokenSet added = tokens.minus(before.tokens());
    PurgeProgress progress = before.progress().limitedTo(tokens);
    long sequence = before.sequence();
    if (!added.isEmpty()) {
      long storeBytes =
          database.property(StoreProperties.SST_BYTES)
              + database.property(StoreProperties.MEMTABLE_BYTES);
      progress = PurgeProgress.start(progress.tokens().union(added), storeBytes);
      sequence = database.rocks().getLatestSequenceNumber() + 1;
    }
    batch.put(ColumnFamily.META, MetaKeys.PURGE_PROGRESS, progress.encode());
    state = new State(tokens, progress, sequence);
  }

  /// Records the progress of a step that began in `begun`, unless tokens were added since.
  ///
  /// @param next the first key that is not purged; null if the family is finished
  void advance(State begun, byte @Nullable [] next, long readBytes) {
    writerLock.lock();
    try {
      State now = state;
      if (now.sequence() == begun.sequence()) {
        PurgeProgress progress = now.progress().advancedTo(next, readBytes);
        BatchBuffer batch = BatchBuffer.of(database);
        batch.put(ColumnFamily.META, MetaKeys.PURGE_PROGRESS, progress.encode());
        database.write(batch.serialize());
        state = new State(now.tokens(), progress, now.sequence());
      }
    } finally {
      writerLock.unlock();
    }
  }

  /// Deletes the records of those `tokens` that are discarded, in a key range. The deletions have
  /// batches of their own, since this replica may have far more such records than its leader.
  void delete(TokenSet tokens, ColumnFamily family, byte[] first, byte @Nullable [] end) {
    // Only owners write versions, so a replica that has purged them need not look again.
    boolean versions = family == ColumnFamily.NEWEST || family == ColumnFamily.HISTORY;
    TokenSet present = versions ? tokens.intersection(unpurged()) : tokens;
    for (byte[] next = first; next != null; ) {
      next = deletePage(present, family, next, end);
    }
  }

  /// Does the first part of {@link #delete}. Returns the key to continue at; null at the end.
  byte @Nullable [] deletePage(
      TokenSet tokens, ColumnFamily family, byte[] first, byte @Nullable [] end) {
    writerLock.lock();
    try {
      TokenSet discarded = tokens.intersection(all());
      if (discarded.isEmpty()) {
        return null;
      }
      BatchBuffer batch = BatchBuffer.of(database);
      byte[] last =
          PurgeRanges.visit(
              database,
              family,
              first,
              end,
              discarded,
              PAGE_BYTES,
              key -> batch.delete(family, key, 0, key.length));
      if (batch.count() > 0) {
        database.write(batch.serialize());
      }
      return last == null ? null : Layout.successor(last);
    } finally {
      writerLock.unlock();
    }
  }
}
