package io.halcyon.raftstorage.entry;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.TokenSet;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Builds one log entry at a time in a reused buffer. The package's documentation has the layout.
/// Effects are applied in the order in which they were added.
///
/// Not thread-safe.
public final class EntryWriter {
  static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);

  static final byte VERSION = 1;
  static final int HEADER = 29;
  static final int PUT_HEADER = 23;
  static final int DELETE_HEADER = 11;
  static final int OUTCOME_HEADER = 29;
  static final int RECORD_HEADER = 7;
  static final int REMOVE_HEADER = 3;
  static final int REMEMBER_HEADER = 15;
  static final int FORGET_BYTES = 9;
  static final int LOAD_HEADER = 13;
  static final int INGEST_HEADER = 15;
  static final int BATCH_RESOLVE_HEADER = 15;

  /// Longest key of an effect, in bytes.
  public static final int KEY_BYTES_MAX = 0xFFFF;

  private static final int INITIAL_BYTES = 4096;

  private final SpareBuffer spare = new SpareBuffer();
  private byte[] buffer = new byte[INITIAL_BYTES];
  private int length = HEADER;
  private int count;
  private long evaluatedTerm;

  /// Starts an empty entry that was evaluated in `evaluatedTerm`. Discards any unfinished entry.
  public EntryWriter begin(long evaluatedTerm) {
    if (evaluatedTerm < 0) {
      throw new IllegalArgumentException("term must not be negative: " + evaluatedTerm);
    }
    this.evaluatedTerm = evaluatedTerm;
    clear();
    return this;
  }

  /// Discards the entry, and gives up the memory of a large one.
  public void clear() {
    length = HEADER;
    count = 0;
    buffer = spare.shrink(buffer, INITIAL_BYTES);
  }

  /// Adds a version of `key`.
  ///
  /// @param ts HLC timestamp of the version, packed
  /// @param expiresAtMillis physical time from which the version is invisible; 0 for never
  public void put(byte[] key, long ts, long expiresAtMillis, byte[] value, int offset, int length) {
    checkKey(key);
    checkTimestamp(ts);
    if (expiresAtMillis < 0) {
      throw new IllegalArgumentException("expiry must not be negative: " + expiresAtMillis);
    }
    int at = effect(EffectKind.PUT, PUT_HEADER + key.length + length);
    SHORT.set(buffer, at + 1, (short) key.length);
    LONG.set(buffer, at + 3, ts);
    LONG.set(buffer, at + 11, expiresAtMillis);
    INT.set(buffer, at + 19, length);
    System.arraycopy(key, 0, buffer, at + PUT_HEADER, key.length);
    System.arraycopy(value, offset, buffer, at + PUT_HEADER + key.length, length);
  }

  /// Deletes `key` as of `ts`.
  public void delete(byte[] key, long ts) {
    checkKey(key);
    checkTimestamp(ts);
    int at = effect(EffectKind.DELETE, DELETE_HEADER + key.length);
    SHORT.set(buffer, at + 1, (short) key.length);
    LONG.set(buffer, at + 3, ts);
    System.arraycopy(key, 0, buffer, at + DELETE_HEADER, key.length);
  }

  /// Stores the outcome of a request for the retry window.
  ///
  /// @param token of the request's first key; the outcome moves between shards with this token
  public void outcome(RequestId id, long token, byte[] outcome) {
    int length = Long.BYTES + outcome.length;
    int at = effect(EffectKind.OUTCOME, OUTCOME_HEADER + length);
    LONG.set(buffer, at + 1, id.session());
    LONG.set(buffer, at + 9, id.sequence());
    LONG.set(buffer, at + 17, id.createdMillis());
    INT.set(buffer, at + 25, length);
    LONG.set(buffer, at + OUTCOME_HEADER, token);
    System.arraycopy(outcome, 0, buffer, at + OUTCOME_HEADER + Long.BYTES, outcome.length);
  }

  /// Sets a named metadata record of the shard. An empty value removes the record.
  public void meta(byte[] name, byte[] value) {
    record(EffectKind.META, name, value);
  }

  public void putIntent(byte[] key, byte[] intent) {
    record(EffectKind.INTENT_PUT, key, intent);
  }

  public void removeIntent(byte[] key) {
    remove(EffectKind.INTENT_REMOVE, key);
  }

  public void putTxn(byte[] key, byte[] record) {
    record(EffectKind.TXN_PUT, key, record);
  }

  public void removeTxn(byte[] key) {
    remove(EffectKind.TXN_REMOVE, key);
  }

  /// Stores `record` under `key` until the deduplication horizon passes `createdMillis`.
  ///
  /// @param createdMillis the creation time of the record's request, which a lookup must also
  ///   supply
  public void remember(byte[] key, long createdMillis, byte[] record) {
    checkKey(key);
    int at = effect(EffectKind.REMEMBER, REMEMBER_HEADER + key.length + record.length);
    SHORT.set(buffer, at + 1, (short) key.length);
    LONG.set(buffer, at + 3, createdMillis);
    INT.set(buffer, at + 11, record.length);
    System.arraycopy(key, 0, buffer, at + REMEMBER_HEADER, key.length);
    System.arraycopy(record, 0, buffer, at + REMEMBER_HEADER + key.length, record.length);
  }

  /// Raises the deduplication horizon, so that records of requests created before `millis` may be
  /// dropped. A value below the store's horizon has no effect.
  public void forgetBefore(long millis) {
    if (millis < 0) {
      throw new IllegalArgumentException("mark must not be negative: " + millis);
    }
    int at = effect(EffectKind.FORGET_BEFORE, FORGET_BYTES);
    LONG.set(buffer, at + 1, millis);
  }

  /// Writes a raw record, copied from another store, to a column family.
  ///
  /// @param keyLength the length of the record's key within `key`
  public void putRecord(byte family, byte[] key, int keyLength, byte[] value) {
    int at = record(EffectKind.RECORD_PUT, RECORD_HEADER, family, key, keyLength, value.length);
    INT.set(buffer, at + 3, value.length);
    System.arraycopy(value, 0, buffer, at + RECORD_HEADER + 1 + keyLength, value.length);
  }

  /// Removes a raw record from a column family.
  public void removeRecord(byte family, byte[] key, int keyLength) {
    var _ = record(EffectKind.RECORD_REMOVE, REMOVE_HEADER, family, key, keyLength, 0);
  }

  private int record(
      EffectKind kind, int header, byte family, byte[] key, int keyLength, int valueLength) {
    if (keyLength < 1 || keyLength >= KEY_BYTES_MAX) {
      throw new IllegalArgumentException("record's key has " + keyLength + " bytes");
    }
    int at = effect(kind, header + 1 + keyLength + valueLength);
    SHORT.set(buffer, at + 1, (short) (keyLength + 1));
    buffer[at + header] = family;
    System.arraycopy(key, 0, buffer, at + header + 1, keyLength);
    return at;
  }

  /// Marks the store after this entry as the initial state of the shard `child`.
  public void split(ShardId child) {
    remove(EffectKind.SPLIT, ByteBuffer.allocate(Integer.BYTES).putInt(child.value()).array());
  }

  /// Removes the records of `tokens` from a family, between two keys inclusive.
  public void purge(byte family, byte[] first, byte[] last, TokenSet tokens) {
    byte[] ranges = tokens.encode();
    record(
        EffectKind.PURGE,
        ByteBuffer.allocate(1 + first.length).put(family).put(first).array(),
        ByteBuffer.allocate(ranges.length + last.length).put(ranges).put(last).array());
  }

  /// Stores an intent batch under a name.
  public void putBatch(byte[] name, byte[] header, ByteBuffer writes) {
    checkKey(name);
    int valueLength = Integer.BYTES + header.length + writes.remaining();
    int at = effect(EffectKind.BATCH_PUT, RECORD_HEADER + name.length + valueLength);
    ByteBuffer.wrap(buffer)
        .position(at + 1)
        .putShort((short) name.length)
        .putInt(valueLength)
        .put(name)
        .putInt(header.length)
        .put(header)
        .put(writes);
  }

  /// Removes an intent batch.
  ///
  /// @param ts the timestamp at which its writes become versions; 0 to discard them
  /// @param tokens the tokens whose writes become versions; null for all
  public void resolveBatch(byte[] name, long ts, @Nullable TokenSet tokens) {
    checkKey(name);
    checkTimestamp(ts);
    byte[] ranges = tokens == null ? new byte[0] : tokens.encode();
    int at = effect(EffectKind.BATCH_RESOLVE, BATCH_RESOLVE_HEADER + name.length + ranges.length);
    ByteBuffer.wrap(buffer)
        .position(at + 1)
        .putShort((short) name.length)
        .putLong(ts)
        .putInt(ranges.length)
        .put(name)
        .put(ranges);
  }

  /// Adds the effect at which another entry's reader is.
  public void appendEffect(EntryReader entry) {
    int bytes = entry.valueOffset() + entry.valueLength() - entry.effectOffset();
    int at = effect(entry.kind(), bytes);
    System.arraycopy(entry.buffer(), entry.effectOffset(), buffer, at, bytes);
  }

  /// Adds all effects of another entry.
  public void append(EntryReader entry) {
    int bytes = entry.effectBytes();
    int at = length;
    reserve(Math.addExact(at, bytes));
    System.arraycopy(entry.buffer(), entry.effectsOffset(), buffer, at, bytes);
    length = at + bytes;
    count += entry.count();
  }

  /// Bulk-loads versions of keys that have none and are not yet visible to any reader.
  ///
  /// @param pairs keys and values, in the layout of {@link io.halcyon.core.wire.PairWriter}
  public void load(byte[] pairs, long ts) {
    checkTimestamp(ts);
    int at = effect(EffectKind.LOAD, LOAD_HEADER + pairs.length);
    LONG.set(buffer, at + 1, ts);
    INT.set(buffer, at + 9, pairs.length);
    System.arraycopy(pairs, 0, buffer, at + LOAD_HEADER, pairs.length);
  }

  /// Adds an ingestion, which must be the entry's first effect.
  public void ingest(Ingestion ingestion) {
    if (count > 0) {
      throw new IllegalStateException("an ingestion must be the first effect of its entry");
    }
    byte[] first = ingestion.first();
    checkKey(first);
    checkTimestamp(ingestion.timestamp());
    int valueLength = SstFile.ENCODED_BYTES + ingestion.last().length;
    int at = effect(EffectKind.INGEST, INGEST_HEADER + first.length + valueLength);
    ByteBuffer target = ByteBuffer.wrap(buffer).position(at + 1);
    target
        .putShort((short) first.length)
        .putLong(ingestion.timestamp())
        .putInt(valueLength)
        .put(first);
    ingestion.file().encode(target);
    target.put(ingestion.last());
  }

  /// Removes all keys in `[start, end)`. No version of them may be read any more.
  public void drop(byte[] start, byte[] end) {
    record(EffectKind.DROP, start, end);
  }

  /// Returns how many effects were added.
  public int count() {
    return count;
  }

  /// Returns the entry's length so far, in bytes.
  public int bytes() {
    return length;
  }

  /// Returns the entry as an array of exact length; call {@link #begin} before the next one.
  ///
  /// @param bound the upper bound B of rule C1, packed
  /// @param closedTs timestamp at or below which the leader writes no more; 0 if none
  public byte[] finish(long bound, long closedTs) {
    checkTimestamp(bound);
    checkTimestamp(closedTs);
    buffer[0] = VERSION;
    LONG.set(buffer, 1, evaluatedTerm);
    LONG.set(buffer, 9, bound);
    LONG.set(buffer, 17, closedTs);
    INT.set(buffer, 25, count);
    return Arrays.copyOf(buffer, length);
  }

  private void record(EffectKind kind, byte[] key, byte[] value) {
    checkKey(key);
    int at = effect(kind, RECORD_HEADER + key.length + value.length);
    SHORT.set(buffer, at + 1, (short) key.length);
    INT.set(buffer, at + 3, value.length);
    System.arraycopy(key, 0, buffer, at + RECORD_HEADER, key.length);
    System.arraycopy(value, 0, buffer, at + RECORD_HEADER + key.length, value.length);
  }

  private void remove(EffectKind kind, byte[] key) {
    checkKey(key);
    int at = effect(kind, REMOVE_HEADER + key.length);
    SHORT.set(buffer, at + 1, (short) key.length);
    System.arraycopy(key, 0, buffer, at + REMOVE_HEADER, key.length);
  }

  private int effect(EffectKind kind, int bytes) {
    int at = length;
    int needed = Math.addExact(at, bytes);
    reserve(needed);
    buffer[at] = kind.code();
    length = needed;
    count++;
    return at;
  }

  private void reserve(int needed) {
    if (needed > buffer.length) {
      buffer = spare.grow(buffer, needed);
    }
  }

  private static void checkKey(byte[] key) {
    if (key.length == 0 || key.length > KEY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "key must have 1 to " + KEY_BYTES_MAX + " bytes, not " + key.length);
    }
  }

  private static void checkTimestamp(long ts) {
    if (ts < 0) {
      throw new IllegalArgumentException("timestamp must not be negative: " + ts);
    }
  }
}
