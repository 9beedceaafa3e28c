package io.halcyon.raftstorage.entry;

import io.halcyon.core.id.RequestId;
import java.util.Arrays;

/// Iterates over the effects of one log entry that {@link EntryWriter} built, without copying it.
///
/// The constructor validates the whole structure (version, every length, the count, no trailing
/// bytes), so a malformed entry is rejected before any effect is read. Corrupted bytes inside a key
/// or value are not detected here; the log's checksum detects them.
///
/// Except for the header's accessors, all accessors refer to the effect that {@link #next} moved
/// to. Not thread-safe. The buffer must not change while the reader is in use.
public final class EntryReader {
  private byte[] buffer;
  private int start;
  private int end;
  private int count;

  private int read;
  private int position;
  private int effect;
  private EffectKind kind = EffectKind.META;
  private int keyOffset;
  private int keyLength;
  private int valueOffset;
  private int valueLength;

  /// @throws MalformedEntryException if the bytes do not follow the layout
  public EntryReader(byte[] buffer, int offset, int length) {
    if (offset < 0 || length < EntryWriter.HEADER || offset > buffer.length - length) {
      throw new MalformedEntryException("entry of " + length + " bytes is too short");
    }
    if (buffer[offset] != EntryWriter.VERSION) {
      throw new MalformedEntryException("entry version " + buffer[offset] + " is not supported");
    }
    this.buffer = buffer;
    this.start = offset;
    this.end = offset + length;
    this.count = (int) EntryWriter.INT.get(buffer, offset + 25);
    if (evaluatedTerm() < 0 || bound() < 0 || closedTs() < 0 || count < 0) {
      throw new MalformedEntryException("negative number in the entry's header");
    }
    check();
  }

  /// Makes this reader read an equivalent entry, from its start.
  public void replace(byte[] entry) {
    buffer = entry;
    start = 0;
    end = entry.length;
    count = (int) EntryWriter.INT.get(entry, 25);
    rewind();
  }

  /// Returns the term in which the entry was evaluated. If it was appended in another term, the
  /// entry is a no-op (S2).
  public long evaluatedTerm() {
    return (long) EntryWriter.LONG.get(buffer, start + 1);
  }

  /// Returns the upper bound B (C1).
  public long bound() {
    return (long) EntryWriter.LONG.get(buffer, start + 9);
  }

  /// Returns the closed timestamp; 0 if none.
  public long closedTs() {
    return (long) EntryWriter.LONG.get(buffer, start + 17);
  }

  /// Returns the number of effects.
  public int count() {
    return count;
  }

  int effectsOffset() {
    return start + EntryWriter.HEADER;
  }

  int effectOffset() {
    return effect;
  }

  int effectBytes() {
    return end - effectsOffset();
  }

  /// Moves to the next effect; returns false at the end.
  public boolean next() {
    if (read == count) {
      return false;
    }
    advance();
    read++;
    return true;
  }

  /// Moves before the first effect.
  public void rewind() {
    read = 0;
    position = start + EntryWriter.HEADER;
  }

  public EffectKind kind() {
    return kind;
  }

  /// Returns a copy of the key, or of a meta record's name. It is empty for `OUTCOME`,
  /// `FORGET_BEFORE` and `LOAD`.
  public byte[] key() {
    return Arrays.copyOfRange(buffer, keyOffset, keyOffset + keyLength);
  }

  /// Returns where the key starts in {@link #buffer}.
  public int keyOffset() {
    return keyOffset;
  }

  public int keyLength() {
    return keyLength;
  }

  /// Returns the timestamp of a put, delete, load or batch resolution, packed; 0 for other effects.
  public long timestamp() {
    return switch (kind) {
      case PUT, DELETE, INGEST, BATCH_RESOLVE -> (long) EntryWriter.LONG.get(buffer, effect + 3);
      case LOAD -> (long) EntryWriter.LONG.get(buffer, effect + 1);
      case OUTCOME,
          META,
          INTENT_PUT,
          INTENT_REMOVE,
          TXN_PUT,
          TXN_REMOVE,
          REMEMBER,
          FORGET_BEFORE,
          SPLIT,
          PURGE,
          RECORD_PUT,
          RECORD_REMOVE,
          BATCH_PUT,
          DROP ->
          0;
    };
  }

  /// Returns the physical time from which a put is invisible; 0 for never.
  public long expiresAtMillis() {
    return kind == EffectKind.PUT ? (long) EntryWriter.LONG.get(buffer, effect + 11) : 0;
  }

  /// Returns the creation time of the request of a `REMEMBER` effect; 0 for other effects.
  public long createdMillis() {
    return kind == EffectKind.REMEMBER ? (long) EntryWriter.LONG.get(buffer, effect + 3) : 0;
  }

  /// Returns the deduplication horizon of a `FORGET_BEFORE` effect; 0 for other effects.
  public long forgetBeforeMillis() {
    return kind == EffectKind.FORGET_BEFORE ? (long) EntryWriter.LONG.get(buffer, effect + 1) : 0;
  }

  /// Returns the array that holds the entry, not a copy.
  public byte[] buffer() {
    return buffer;
  }

  /// Returns where the value (or outcome, intent, record, pairs) starts in {@link #buffer}.
  public int valueOffset() {
    return valueOffset;
  }

  /// Returns the length of the value, 0 for effects without one.
  public int valueLength() {
    return valueLength;
  }

  /// @throws IllegalStateException if the effect is not an outcome
  public RequestId requestId() {
    if (kind != EffectKind.OUTCOME) {
      throw new IllegalStateException("not an outcome but " + kind);
    }
    return new RequestId(
        (long) EntryWriter.LONG.get(buffer, effect + 1),
        (long) EntryWriter.LONG.get(buffer, effect + 9),
        (long) EntryWriter.LONG.get(buffer, effect + 17));
  }

  private void check() {
    rewind();
    while (next()) {
      if (keyLength == 0 && hasKey()) {
        throw new MalformedEntryException("empty key at byte " + (effect - start));
      }
      if (timestamp() < 0 || expiresAtMillis() < 0 || forgetBeforeMillis() < 0) {
        throw new MalformedEntryException("negative timestamp at byte " + (effect - start));
      }
    }
    if (position != end) {
      throw new MalformedEntryException((end - position) + " bytes follow the last effect");
    }
    rewind();
  }

  private boolean hasKey() {
    return switch (kind) {
      case OUTCOME, FORGET_BEFORE, LOAD -> false;
      case PUT,
          DELETE,
          META,
          INTENT_PUT,
          INTENT_REMOVE,
          TXN_PUT,
          TXN_REMOVE,
          REMEMBER,
          SPLIT,
          PURGE,
          RECORD_PUT,
          RECORD_REMOVE,
          DROP,
          BATCH_PUT,
          BATCH_RESOLVE,
          INGEST ->
          true;
    };
  }

  private void advance() {
    effect = position;
    need(1);
    kind = EffectKind.of(buffer[effect]);
    switch (kind) {
      case PUT -> slices(EntryWriter.PUT_HEADER, 19);
      case DELETE -> slices(EntryWriter.DELETE_HEADER, 0);
      case OUTCOME -> {
        need(EntryWriter.OUTCOME_HEADER);
        place(EntryWriter.OUTCOME_HEADER, 0, (int) EntryWriter.INT.get(buffer, effect + 25));
      }
      case META, INTENT_PUT, TXN_PUT, RECORD_PUT, PURGE, DROP, BATCH_PUT ->
          slices(EntryWriter.RECORD_HEADER, 3);
      case INTENT_REMOVE, TXN_REMOVE, RECORD_REMOVE, SPLIT -> slices(EntryWriter.REMOVE_HEADER, 0);
      case REMEMBER -> slices(EntryWriter.REMEMBER_HEADER, 11);
      case BATCH_RESOLVE -> slices(EntryWriter.BATCH_RESOLVE_HEADER, 11);
      case INGEST -> {
        slices(EntryWriter.INGEST_HEADER, 11);
        if (read > 0 || valueLength <= SstFile.ENCODED_BYTES) {
          throw new MalformedEntryException(
              "misplaced or short ingestion at byte " + (effect - start));
        }
      }
      case FORGET_BEFORE -> {
        need(EntryWriter.FORGET_BYTES);
        place(EntryWriter.FORGET_BYTES, 0, 0);
      }
      case LOAD -> {
        need(EntryWriter.LOAD_HEADER);
        place(EntryWriter.LOAD_HEADER, 0, (int) EntryWriter.INT.get(buffer, effect + 9));
      }
    }
  }

  /// Sets the slices of an effect whose key length is at byte 1 and whose value length, if it has
  /// one, is at `valueLengthAt`.
  private void slices(int header, int valueLengthAt) {
    need(header);
    int key = (short) EntryWriter.SHORT.get(buffer, effect + 1) & 0xFFFF;
    int value = valueLengthAt == 0 ? 0 : (int) EntryWriter.INT.get(buffer, effect + valueLengthAt);
    place(header, key, value);
  }

  private void place(int header, int key, int value) {
    if (value < 0 || (long) header + key + value > end - effect) {
      throw new MalformedEntryException("effect cut off at byte " + (effect - start));
    }
    keyOffset = effect + header;
    keyLength = key;
    valueOffset = keyOffset + key;
    valueLength = value;
    position = valueOffset + value;
  }

  private void need(int bytes) {
    if (end - effect < bytes) {
      throw new MalformedEntryException("effect cut off at byte " + (effect - start));
    }
  }
}
