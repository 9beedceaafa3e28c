package io.halcyon.raftstorage.engine.purge;

import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.MovedRecord;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Plans and expands `PURGE` effects. An effect names a key range and tokens, and every replica
/// finds and deletes the records itself. They clear discarded tokens that move back into a shard.
/// An old log may also have them for tokens that were never discarded.
///
/// Thread-safe.
public final class PurgeRanges {
  private static final byte[] NONE = {};

  private final Database database;
  private final DiscardedTokens discarded;

  public PurgeRanges(Database database, DiscardedTokens discarded) {
    this.database = database;
    this.discarded = discarded;
  }

  /// Returns the next page, which has at most one effect.
  ///
  /// Other replicas may have records of discarded tokens that this one has dropped. The effects for
  /// such tokens therefore cover all keys without a gap.
  public RecordPage plan(TokenSet tokens, byte[] cursor, int readBytesMax) {
    List<ColumnFamily> families = PurgedRecords.FAMILIES;
    ColumnFamily family = cursor.length == 0 ? families.getFirst() : MovedRecord.family(cursor[0]);
    byte[] from = cursor.length == 0 ? NONE : Arrays.copyOfRange(cursor, 1, cursor.length);
    List<byte[]> found = new ArrayList<>();
    byte[] last = visit(database, family, from, null, tokens, readBytesMax, found::add);
    EntryWriter effects = new EntryWriter().begin(0);
    if (!tokens.intersection(discarded.all()).isEmpty()) {
      effects.purge(family.code(), from, last == null ? NONE : last, tokens);
    } else if (!found.isEmpty()) {
      effects.purge(family.code(), found.getFirst(), found.getLast(), tokens);
    }
    int following = families.indexOf(family) + 1;
    byte[] next = null;
    if (last != null) {
      next = cursor(family, Layout.successor(last));
    } else if (following < families.size()) {
      next = cursor(families.get(following), NONE);
    }
    return new RecordPage(effects.finish(0, 0), effects.count(), next);
  }

  private static byte[] cursor(ColumnFamily family, byte[] key) {
    return ByteBuffer.allocate(1 + key.length).put(family.code()).put(key).array();
  }

  /// Applies the reader's current effect. Deletes the records of discarded tokens at once, and
  /// calls `remove` with the key of each other record.
  public void expand(EntryReader effect, Consumer<byte[]> remove) {
    ColumnFamily family = MovedRecord.family(effect);
    byte[] first = Arrays.copyOfRange(effect.key(), 1, effect.keyLength());
    ByteBuffer value = ByteBuffer.wrap(effect.buffer(), effect.valueOffset(), effect.valueLength());
    TokenSet tokens = TokenSet.decode(value);
    byte[] last = new byte[value.remaining()];
    value.get(last);
    byte[] end = last.length == 0 ? null : Layout.successor(last);
    discarded.delete(tokens, family, first, end);
    TokenSet replicated = tokens.minus(discarded.all());
    if (!replicated.isEmpty()) {
      var _ = visit(database, family, first, end, replicated, Long.MAX_VALUE, remove);
    }
  }

  /// Calls `found` with the keys of the records of `tokens` in a range. Returns the last key that
  /// it has examined if it stopped after `readBytesMax`; null at the end of the range.
  static byte @Nullable [] visit(
      Database database,
      ColumnFamily family,
      byte[] first,
      byte @Nullable [] end,
      TokenSet tokens,
      long readBytesMax,
      Consumer<byte[]> found) {
    byte[] head = new byte[Long.BYTES];
    long read = 0;
    try (var records =
        new BoundedIterator(database, family, null, first, end, BoundedIterator.Caching.BYPASS)) {
      for (boolean valid = records.seekToFirst(); valid; valid = records.next()) {
        read += PurgedRecords.RECORD_BYTES + records.keyLength() + records.value(head);
        if (PurgedRecords.matches(tokens, family, records.keyBuffer(), records.keyLength(), head)) {
          found.accept(records.key());
        }
        if (read >= readBytesMax) {
          return records.key();
        }
      }
    }
    return null;
  }
}
