package io.halcyon.raftstorage.transaction;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.maintenance.ErasableRecords;
import io.halcyon.raftstorage.engine.maintenance.ErasableRecords.Family;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads one page of a store for a step of an erasure (docs/internals/erasure.md). Each step takes
/// a cursor, which is empty at first, and returns the next, which is empty at the end.
///
/// Used once, by one thread. Failures are as for {@link ShardStore}.
public final class ErasurePage {
  private static final byte[] NONE = {};
  private static final int READ_BYTES = 4 << 20;

  /// Bounds how long the page's entry occupies a replica's apply thread.
  private static final int SWEEP_BYTES = 256 << 10;

  /// The distance from the creation time in a transaction id to the id's end.
  private static final int CREATED_FROM_END = RecordKeys.TXN_ID_BYTES - 2 * Long.BYTES;

  /// The creation time of a plain write's request, which is not stored.
  private static final long UNKNOWN = -1;

  /// The token and the timestamp before a plain write's response.
  private static final int PLAIN_HEADER = 2 * Long.BYTES;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Range(
      Family family, byte[] start, byte @Nullable [] end, BiConsumer<byte[], byte[]> visitor) {}

  private final ShardStore store;
  private final long horizon;
  private final long requestMillis;
  private long newestMillis;
  private boolean oldIntents;

  /// @param horizon the erasure removes versions superseded at or before this timestamp, and the
  ///   records of requests created before it
  public ErasurePage(ShardStore store, long horizon) {
    this.store = store;
    this.horizon = horizon;
    this.requestMillis = HlcTimestamp.millisOf(horizon);
  }

  /// Finds requests that clients with fast clocks have dated after the horizon. Intents are scanned
  /// first, because resolving one creates a record in a family that is scanned later.
  public byte[] survey(byte[] cursor) {
    noteBatches(cursor);
    byte[] recent = ErasableRecords.bucketStart(requestMillis);
    return read(
        cursor,
        READ_BYTES,
        new Range(Family.INTENTS, NONE, null, this::noteIntent),
        new Range(Family.TXNS, NONE, null, (key, _) -> note(createdOfAttempt(key))),
        new Range(Family.REMEMBERED, recent, null, (key, _) -> note(createdOfAttempt(key))),
        new Range(Family.OUTCOMES, recent, null, (_, value) -> note(createdOfOutcome(value))));
  }

  /// Returns the creation time of the newest request in the page.
  public long newestMillis() {
    return newestMillis;
  }

  /// Scans the intents to compute {@link #hasOldIntents}.
  public byte[] intents(byte[] cursor) {
    noteBatches(cursor);
    return read(cursor, READ_BYTES, new Range(Family.INTENTS, NONE, null, this::noteIntent));
  }

  /// Returns whether the page has an intent from before the horizon.
  public boolean hasOldIntents() {
    return oldIntents;
  }

  /// Adds the effects that remove the records that dropping whole buckets does not cover. No shard
  /// may still have an old intent, since commit records are removed.
  ///
  /// @param redact replaces a plain write's stored response. The outcome itself must stay: its
  ///   request may be dated after the horizon, and would be applied again (T3)
  public byte[] sweep(byte[] cursor, UnaryOperator<byte[]> redact, EntryWriter effects) {
    byte[] start = ErasableRecords.bucketStart(requestMillis);
    byte[] end = ErasableRecords.bucketEnd(requestMillis);
    Predicate<byte[]> oldAttempt = key -> createdOfAttempt(key) < requestMillis;
    return read(
        cursor,
        SWEEP_BYTES,
        removing(
            Family.HISTORY,
            start,
            end,
            key -> longAt(key, key.length - Long.BYTES) <= horizon,
            effects),
        removing(Family.TXNS, NONE, null, oldAttempt, effects),
        removing(Family.REMEMBERED, start, end, oldAttempt, effects),
        new Range(
            Family.OUTCOMES,
            start,
            null,
            (key, value) -> sweepOutcome(key, value, redact, effects)));
  }

  private static Range removing(
      Family family,
      byte[] start,
      byte @Nullable [] end,
      Predicate<byte[]> old,
      EntryWriter effects) {
    return new Range(
        family,
        start,
        end,
        (key, _) -> {
          if (old.test(key)) {
            effects.removeRecord(family.code(), key, key.length);
          }
        });
  }

  private void sweepOutcome(
      byte[] key, byte[] value, UnaryOperator<byte[]> redact, EntryWriter effects) {
    long created = createdOfOutcome(value);
    if (created != UNKNOWN && created < requestMillis) {
      effects.removeRecord(Family.OUTCOMES.code(), key, key.length);
    } else if (created == UNKNOWN && longAt(value, Long.BYTES) <= horizon) {
      byte[] response = redact.apply(Arrays.copyOfRange(value, PLAIN_HEADER, value.length));
      byte[] redacted =
          ByteBuffer.allocate(PLAIN_HEADER + response.length)
              .put(value, 0, PLAIN_HEADER)
              .put(response)
              .array();
      effects.putRecord(Family.OUTCOMES.code(), key, key.length, redacted);
    }
  }

  /// A cursor is `number of the range (1) | next key`.
  private byte[] read(byte[] cursor, int bytesMax, Range... ranges) {
    int number = cursor.length == 0 ? 0 : cursor[0];
    Range range = ranges[number];
    byte[] start = cursor.length > 1 ? Arrays.copyOfRange(cursor, 1, cursor.length) : range.start();
    byte[] next =
        store.erasable().read(range.family(), start, range.end(), bytesMax, range.visitor());
    if (next != null) {
      return ByteBuffer.allocate(1 + next.length).put((byte) number).put(next).array();
    }
    return number + 1 == ranges.length ? NONE : new byte[] {(byte) (number + 1)};
  }

  private void noteIntent(byte[] key, byte[] value) {
    Intent intent = RecordReader.intent(store.shard(), new Key(key), value);
    noteIntent(intent.txn(), intent.preparedAt());
  }

  /// The first page covers all batches.
  private void noteBatches(byte[] cursor) {
    if (cursor.length == 0) {
      new StoredBatches(store)
          .headers()
          .forEach(batch -> noteIntent(batch.txn(), batch.preparedAt()));
    }
  }

  private void noteIntent(TxnRef txn, long preparedAt) {
    long created = txn.id().request().createdMillis();
    note(created);
    oldIntents |= created < requestMillis || preparedAt <= horizon;
  }

  private void note(long createdMillis) {
    newestMillis = Math.max(newestMillis, createdMillis);
  }

  private static long createdOfAttempt(byte[] key) {
    return longAt(key, key.length - CREATED_FROM_END);
  }

  /// A transaction's outcome begins `token (8) | format (1) | timestamp (8) | created (8)`.
  private static long createdOfOutcome(byte[] value) {
    return value[Long.BYTES] == RecordBytes.REQUEST_FORMAT
        ? longAt(value, 2 * Long.BYTES + 1)
        : UNKNOWN;
  }

  private static long longAt(byte[] bytes, int offset) {
    return ByteBuffer.wrap(bytes).getLong(offset);
  }
}
