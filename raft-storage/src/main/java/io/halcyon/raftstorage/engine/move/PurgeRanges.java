package io.halcyon.raftstorage.engine.move;

import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.MovedRecord;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Plans and expands `PURGE` effects. An effect names a key range and tokens, and every replica
/// finds the records itself, so the log stays small and replicas stay equal at each index.
///
/// Thread-safe.
public final class PurgeRanges {
  private static final byte[] NONE = {};

  private final Database database;

  public PurgeRanges(Database database) {
    this.database = database;
  }

  /// Returns the next page, which has at most one effect.
  public RecordPage plan(TokenSet tokens, byte[] cursor, int readBytesMax) {
    List<ColumnFamily> families = TokenRecords.SCAN_ORDER;
    ColumnFamily family = cursor.length == 0 ? families.getFirst() : MovedRecord.family(cursor[0]);
    byte[] from = cursor.length == 0 ? NONE : Arrays.copyOfRange(cursor, 1, cursor.length);
    int following = families.indexOf(family) + 1;
    byte[] next = following == families.size() ? null : new byte[] {families.get(following).code()};
    byte[] first = null;
    byte[] last = NONE;
    byte[] head = new byte[Long.BYTES];
    long read = 0;
    try (BoundedIterator records = open(family, from, null)) {
      for (boolean valid = records.seekToFirst(); valid; valid = records.next()) {
        if (read >= readBytesMax) {
          next = TokenRecords.cursor(family, records);
          break;
        }
        read += TokenRecords.STEP_BYTES + records.keyLength() + records.value(head);
        if (tokens.contains(token(family, records))) {
          last = records.key();
          first = first == null ? last : first;
        }
      }
    }
    EntryWriter effects = new EntryWriter().begin(0);
    if (first != null) {
      effects.purge(family.code(), first, last, tokens);
    }
    return new RecordPage(effects.finish(0, 0), effects.count(), next);
  }

  /// Calls `remove` with the key of each record that the reader's current effect removes.
  public void expand(EntryReader effect, Consumer<byte[]> remove) {
    ColumnFamily family = MovedRecord.family(effect);
    byte[] first = Arrays.copyOfRange(effect.key(), 1, effect.keyLength());
    ByteBuffer value = ByteBuffer.wrap(effect.buffer(), effect.valueOffset(), effect.valueLength());
    TokenSet tokens = TokenSet.decode(value);
    byte[] last = new byte[value.remaining()];
    value.get(last);
    try (BoundedIterator records = open(family, first, Layout.successor(last))) {
      for (boolean valid = records.seekToFirst(); valid; valid = records.next()) {
        if (tokens.contains(token(family, records))) {
          remove.accept(records.key());
        }
      }
    }
  }

  private BoundedIterator open(ColumnFamily family, byte[] from, byte @Nullable [] end) {
    return new BoundedIterator(database, family, null, from, end, BoundedIterator.Caching.BYPASS);
  }

  private static long token(ColumnFamily family, BoundedIterator record) {
    byte[] value = family == ColumnFamily.OUTCOMES ? record.value() : NONE;
    return MovedRecord.token(family, record.keyBuffer(), 0, record.keyLength(), value, 0);
  }
}
