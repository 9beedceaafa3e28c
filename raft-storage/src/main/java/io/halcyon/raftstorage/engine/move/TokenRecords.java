package io.halcyon.raftstorage.engine.move;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.MovedRecord;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the records of some tokens from all column families, for a move to another shard.
///
/// A page is not a consistent snapshot: {@link TokenWriteTracker} tracks concurrent writes, which
/// are read again. Keys are not ordered by token, so a full scan reads every record of the store.
/// Only `remembered` is ordered by token within its buckets, but it is small.
///
/// Thread-safe.
public final class TokenRecords {
  /// The families in scan order. Versions come before their expiry index.
  static final List<ColumnFamily> SCAN_ORDER =
      List.of(
          ColumnFamily.HISTORY,
          ColumnFamily.NEWEST,
          ColumnFamily.EXPIRY,
          ColumnFamily.TXNS,
          ColumnFamily.INTENTS,
          ColumnFamily.REMEMBERED,
          ColumnFamily.OUTCOMES);

  /// A page also ends after scanning this many bytes, which bounds its latency.
  private static final long SCANNED_BYTES_MAX = 32 << 20;

  /// The cost of an iterator step, in bytes.
  private static final int STEP_BYTES = 128;

  private static final byte[] NONE = {};

  private final Database database;

  public TokenRecords(Database database) {
    this.database = database;
  }

  public RecordPage page(
      TokenSet tokens, CopyBounds bounds, byte[] cursor, int limitBytes, boolean removing) {
    byte[] head = new byte[Long.BYTES];
    EntryWriter effects = new EntryWriter().begin(0);
    int at = cursor.length == 0 ? 0 : SCAN_ORDER.indexOf(MovedRecord.family(cursor[0]));
    byte[] from = cursor.length == 0 ? cursor : Arrays.copyOfRange(cursor, 1, cursor.length);
    long passed = 0;
    for (; at < SCAN_ORDER.size(); at++) {
      ColumnFamily family = SCAN_ORDER.get(at);
      try (BoundedIterator iterator =
          new BoundedIterator(
              database, family, null, from, bounds.end(family), BoundedIterator.Caching.BYPASS)) {
        for (boolean valid = iterator.seekToFirst(); valid; valid = iterator.next()) {
          if (effects.bytes() >= limitBytes || passed >= SCANNED_BYTES_MAX) {
            return page(effects, cursor(family, iterator));
          }
          passed += STEP_BYTES + iterator.keyLength() + iterator.value(head);
          if (!bounds.isLater(family, iterator.keyBuffer(), iterator.keyLength(), head)) {
            add(effects, tokens, family, iterator, removing);
          }
        }
      }
      from = NONE;
    }
    return page(effects, null);
  }

  private static void add(
      EntryWriter effects,
      TokenSet tokens,
      ColumnFamily family,
      BoundedIterator iterator,
      boolean removing) {
    byte[] key = iterator.keyBuffer();
    int length = iterator.keyLength();
    byte[] value = family == ColumnFamily.OUTCOMES ? iterator.value() : NONE;
    boolean selected =
        MovedRecord.isShared(family, key, 0, length)
            ? !removing
            : tokens.contains(MovedRecord.token(family, key, 0, length, value, 0));
    if (!selected) {
      return;
    }
    if (removing) {
      effects.removeRecord(family.code(), key, length);
    } else {
      effects.putRecord(family.code(), key, length, value.length > 0 ? value : iterator.value());
    }
  }

  private static byte[] cursor(ColumnFamily family, BoundedIterator iterator) {
    byte[] cursor = new byte[1 + iterator.keyLength()];
    cursor[0] = family.code();
    System.arraycopy(iterator.keyBuffer(), 0, cursor, 1, iterator.keyLength());
    return cursor;
  }

  private static RecordPage page(EntryWriter effects, byte @Nullable [] next) {
    return new RecordPage(effects.finish(0, 0), effects.count(), next);
  }

  /// Returns the current values of some of the tracked records. The page's `next` is null if the
  /// tracker is empty at the moment.
  public RecordPage touched(TokenWriteTracker tracker, int limitBytes) {
    EntryWriter effects = new EntryWriter().begin(0);
    while (effects.bytes() < limitBytes) {
      byte[] name = tracker.take();
      if (name == null) {
        break;
      }
      add(effects, name);
    }
    if (tracker.isIncomplete()) {
      throw new HalcyonException(
          new Failure.Unavailable("what was written to moving tokens has been lost track of"));
    }
    return page(effects, tracker.size() == 0 ? null : NONE);
  }

  private void add(EntryWriter effects, byte[] name) {
    byte[] key = Arrays.copyOfRange(name, 1, name.length);
    byte[] value = database.get(MovedRecord.family(name[0]), key);
    if (value == null) {
      effects.removeRecord(name[0], key, key.length);
    } else {
      effects.putRecord(name[0], key, key.length, value);
    }
  }
}
