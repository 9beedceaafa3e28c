package io.halcyon.raftstorage.engine.write;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.wire.PairReader;
import io.halcyon.raftstorage.engine.cache.AttemptFilter;
import io.halcyon.raftstorage.engine.cache.NewestRows;
import io.halcyon.raftstorage.engine.cache.OutcomeFilter;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.format.MovedRecord;
import io.halcyon.raftstorage.engine.format.VersionSlice;
import io.halcyon.raftstorage.engine.purge.DiscardedTokens;
import io.halcyon.raftstorage.engine.purge.PurgeRanges;
import io.halcyon.raftstorage.engine.read.HistoryLookup;
import io.halcyon.raftstorage.engine.read.PrefixTimestamps;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import java.util.Arrays;
import org.rocksdb.RocksDB;

/// Converts the effects of an entry into the records of one write batch.
///
/// A put or delete moves the superseded version from `newest` to `history`. Reading that version
/// costs one native call, unless the version is cached ({@link NewestRows}) or is part of an
/// ascending run of keys ({@link OldVersions}). All other effects, including loads, only append to
/// the batch's buffer.
///
/// Used by the apply thread. Not thread-safe.
final class EntryApplier {
  private static final int INITIAL_RECORD_BYTES = 4096;

  private final BatchBuffer batch;
  private final PendingKeys pending = new PendingKeys();
  private final NewestRows rows;
  private final PrefixTimestamps prefixes;
  private final OldVersions oldVersions;
  private final OutcomeFilter outcomes;
  private final AttemptFilter attempts;
  private final OutOfOrderWrite outOfOrder;
  private final DiscardedTokens discarded;
  private final PurgeRanges purges;
  private final VersionSlice old = new VersionSlice();
  private final VersionSlice next = new VersionSlice();
  private byte[] record = new byte[INITIAL_RECORD_BYTES];

  private EntryReader entry;
  private byte[] buffer = new byte[0];

  /// Greatest timestamp in the store before the entry.
  private long maxTimestamp;

  /// An upper bound on the timestamps of the store's deletions before the entry.
  private long maxDeletion;

  EntryApplier(
      Database database,
      NewestRows rows,
      OutcomeFilter outcomes,
      AttemptFilter attempts,
      PrefixTimestamps prefixes,
      DiscardedTokens discarded,
      BatchBuffer batch,
      EntryReader anyEntry) {
    this.rows = rows;
    this.prefixes = prefixes;
    this.oldVersions = new OldVersions(rows, database);
    this.outcomes = outcomes;
    this.attempts = attempts;
    this.batch = batch;
    this.outOfOrder = new OutOfOrderWrite(new HistoryLookup(database), batch);
    this.entry = anyEntry;
    this.discarded = discarded;
    this.purges = new PurgeRanges(database, discarded);
  }

  /// Returns the size of the last entry, or of the largest old version if that is more.
  int retainedBytes() {
    return Math.max(buffer.length, record.length);
  }

  /// Adds the records of `entry` to the batch, and leaves the entry rewound.
  ///
  /// @param maxTimestamp greatest timestamp in the store before the entry
  /// @param maxDeletion an upper bound on the timestamps of the store's deletions
  /// @throws InvariantViolation if two effects on a key are not in ascending timestamp order, or
  ///   one of them is older than a write that the store already has
  void build(EntryReader entry, long maxTimestamp, long maxDeletion) {
    this.entry = entry;
    this.maxDeletion = maxDeletion;
    this.maxTimestamp = maxTimestamp;
    buffer = entry.buffer();
    pending.reset(buffer, entry.count());
    oldVersions.reset(entry);
    while (entry.next()) {
      switch (entry.kind()) {
        case PUT -> put();
        case DELETE -> delete();
        case OUTCOME -> outcome();
        case META -> meta();
        case INTENT_PUT -> record(ColumnFamily.INTENTS);
        case INTENT_REMOVE -> remove(ColumnFamily.INTENTS);
        case TXN_PUT -> {
          attempts.noteTxnWrite(buffer, entry.keyOffset(), entry.keyLength(), true);
          record(ColumnFamily.TXNS);
        }
        case TXN_REMOVE -> {
          attempts.noteTxnWrite(buffer, entry.keyOffset(), entry.keyLength(), false);
          remove(ColumnFamily.TXNS);
        }
        case REMEMBER -> remember();
        case RECORD_PUT, RECORD_REMOVE -> moved();
        case LOAD -> load();
        case DROP -> drop();
        case PURGE -> purge();
        case FORGET_BEFORE, SPLIT, INGEST, BATCH_PUT, BATCH_RESOLVE -> {
          // StoreWriter applies these.
        }
      }
    }
    entry.rewind();
  }

  private void put() {
    long ts = entry.timestamp();
    int keyOffset = entry.keyOffset();
    int keyLength = entry.keyLength();
    next.set(ts, entry.expiresAtMillis(), buffer, entry.valueOffset(), entry.valueLength());
    int at = pending.find(keyOffset, keyLength);
    boolean present = findOld(at);
    if (at == PendingKeys.ABSENT && (present ? ts <= old.timestamp() : mayBeDeletedAfter(ts))) {
      if (outOfOrder.put(entry.key(), next, present, old, maxTimestamp)) {
        pending.setOutOfOrder(pending.add(keyOffset, keyLength));
        return;
      }
    } else if (present) {
      batch.putHistory(buffer, keyOffset, keyLength, ts, Layout.SUPERSEDED_BY_PUT, old);
    }
    if (present && old.expiresAtMillis() != 0) {
      batch.deleteExpiry(old.expiresAtMillis(), buffer, keyOffset, keyLength);
    }
    batch.putNewest(buffer, keyOffset, keyLength, next);
    if (at == PendingKeys.ABSENT && oldVersions.wasSequential()) {
      // Bulk writes bypass the row cache, because they would evict hot rows.
      rows.invalidate(buffer, keyOffset, keyLength);
    } else {
      rows.put(buffer, keyOffset, keyLength, next);
    }
    if (next.expiresAtMillis() != 0) {
      batch.putExpiry(next.expiresAtMillis(), buffer, keyOffset, keyLength, ts);
    }
    int position = at == PendingKeys.ABSENT ? pending.add(keyOffset, keyLength) : at;
    pending.setPut(position, ts, next.expiresAtMillis(), entry.valueOffset(), entry.valueLength());
  }

  /// Returns false if the effect's key, which is absent, definitely has no version above `ts`.
  private boolean mayBeDeletedAfter(long ts) {
    return ts < maxDeletion
        && ts < prefixes.lastWrite(buffer, entry.keyOffset(), entry.keyLength());
  }

  /// A load supersedes no versions, so it needs no lookups.
  private void load() {
    PairReader pairs = new PairReader(buffer, entry.valueOffset(), entry.valueLength());
    while (pairs.next()) {
      next.set(entry.timestamp(), 0, buffer, pairs.valueOffset(), pairs.valueLength());
      batch.putNewest(buffer, pairs.keyOffset(), pairs.keyLength(), next);
      // A retried load has a different timestamp.
      rows.invalidate(buffer, pairs.keyOffset(), pairs.keyLength());
    }
  }

  private void drop() {
    byte[] end =
        Arrays.copyOfRange(buffer, entry.valueOffset(), entry.valueOffset() + entry.valueLength());
    batch.deleteRange(ColumnFamily.NEWEST, entry.key(), end);
    rows.invalidateAll();
  }

  private void delete() {
    long ts = entry.timestamp();
    int keyOffset = entry.keyOffset();
    int keyLength = entry.keyLength();
    int at = pending.find(keyOffset, keyLength);
    boolean present = findOld(at);
    if (at == PendingKeys.ABSENT && ts <= (present ? old.timestamp() : maxTimestamp)) {
      if (outOfOrder.delete(entry.key(), ts, present, old, maxTimestamp)) {
        pending.setOutOfOrder(pending.add(keyOffset, keyLength));
        return;
      }
    } else if (present) {
      batch.putHistory(buffer, keyOffset, keyLength, ts, Layout.SUPERSEDED_BY_DELETE, old);
    }
    if (present) {
      if (old.expiresAtMillis() != 0) {
        batch.deleteExpiry(old.expiresAtMillis(), buffer, keyOffset, keyLength);
      }
      batch.delete(ColumnFamily.NEWEST, buffer, keyOffset, keyLength);
      rows.invalidate(buffer, keyOffset, keyLength);
    }
    int position = at == PendingKeys.ABSENT ? pending.add(keyOffset, keyLength) : at;
    pending.setDeleted(position, ts);
  }

  /// Sets `old` to the newest version of the effect's key, and returns whether one exists.
  private boolean findOld(int at) {
    if (at != PendingKeys.ABSENT) {
      if (pending.timestamp(at) >= entry.timestamp()) {
        throw new InvariantViolation(
            "an entry writes a key at "
                + entry.timestamp()
                + " although it or an earlier entry wrote it later");
      }
      if (pending.deleted(at)) {
        return false;
      }
      pending.version(at, old);
      return true;
    }
    int length = read();
    if (length == RocksDB.NOT_FOUND) {
      return false;
    }
    old.setNewest(record, length);
    return true;
  }

  private int read() {
    int length = oldVersions.read(entry.keyOffset(), record);
    if (length <= record.length) {
      return length;
    }
    record = new byte[Integer.highestOneBit(length) * 2];
    // Only this thread writes, so the record has not changed.
    return oldVersions.read(entry.keyOffset(), record);
  }

  private void outcome() {
    byte[] key = Layout.outcomeKey(entry.requestId());
    outcomes.add(key, 0);
    batch.putOutcome(key, buffer, entry.valueOffset(), entry.valueLength());
  }

  private void remember() {
    long created = entry.createdMillis();
    int keyOffset = entry.keyOffset();
    int keyLength = entry.keyLength();
    attempts.noteRemembered(created, buffer, keyOffset, keyLength);
    batch.putRemembered(
        created, buffer, keyOffset, keyLength, entry.valueOffset(), entry.valueLength());
  }

  private void meta() {
    byte[] name = entry.key();
    if (DiscardedTokens.isNamed(name)) {
      discarded.apply(entry, batch);
      // The records of discarded tokens are removed without invalidating them.
      rows.invalidateAll();
    }
    byte[] key = MetaKeys.named(name);
    if (entry.valueLength() == 0) {
      batch.delete(ColumnFamily.META, key, 0, key.length);
    } else {
      byte[] value =
          Arrays.copyOfRange(
              buffer, entry.valueOffset(), entry.valueOffset() + entry.valueLength());
      batch.put(ColumnFamily.META, key, value);
    }
  }

  private void record(ColumnFamily family) {
    batch.put(
        family,
        buffer,
        entry.keyOffset(),
        entry.keyLength(),
        entry.valueOffset(),
        entry.valueLength());
  }

  /// Writes or removes a raw record of a token move. This shard does not serve the record's token
  /// yet, or no longer does.
  private void moved() {
    ColumnFamily family = MovedRecord.family(entry);
    int keyOffset = entry.keyOffset() + 1;
    int keyLength = entry.keyLength() - 1;
    boolean removed = entry.kind() == EffectKind.RECORD_REMOVE;
    switch (family) {
      case NEWEST -> rows.invalidate(buffer, keyOffset, keyLength);
      case OUTCOMES -> outcomes.add(buffer, keyOffset);
      case TXNS -> attempts.noteTxnWrite(buffer, keyOffset, keyLength, !removed);
      case REMEMBERED -> attempts.noteMovedRemembered(buffer, keyOffset, keyLength);
      case META, HISTORY, INTENTS, EXPIRY, BATCHES -> {}
    }
    if (removed) {
      batch.delete(family, buffer, keyOffset, keyLength);
    } else {
      batch.put(family, buffer, keyOffset, keyLength, entry.valueOffset(), entry.valueLength());
    }
  }

  private void purge() {
    ColumnFamily family = MovedRecord.family(entry);
    purges.expand(
        entry,
        key -> {
          if (family == ColumnFamily.NEWEST) {
            rows.invalidate(key, 0, key.length);
          } else if (family == ColumnFamily.TXNS) {
            attempts.noteTxnWrite(key, 0, key.length, false);
          }
          batch.delete(family, key, 0, key.length);
        });
  }

  private void remove(ColumnFamily family) {
    batch.delete(family, buffer, entry.keyOffset(), entry.keyLength());
  }
}
