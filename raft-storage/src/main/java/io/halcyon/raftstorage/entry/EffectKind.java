package io.halcyon.raftstorage.entry;

/// The kinds of effect that an entry can have on the store.
public enum EffectKind {
  /// Writes a version of a key.
  PUT(1),
  /// Deletes a key as of a timestamp.
  DELETE(2),
  /// Stores the outcome of a request id (T3).
  OUTCOME(3),
  /// Sets a named metadata record of the shard, or removes it if the value is empty.
  META(4),
  /// Sets the intent record of a key.
  INTENT_PUT(5),
  INTENT_REMOVE(6),
  /// Sets a transaction record.
  TXN_PUT(7),
  TXN_REMOVE(8),
  /// Stores a record until the deduplication horizon passes the creation time of its request.
  REMEMBER(9),
  /// Raises the deduplication horizon.
  FORGET_BEFORE(10),
  /// Writes a raw record that was copied from another shard's store during a token move.
  RECORD_PUT(11),
  RECORD_REMOVE(12),
  /// Writes versions of many keys that had none before.
  LOAD(13),
  /// Removes the newest versions of a key range that is no longer read.
  DROP(14),
  /// As `LOAD`, but the keys are in a staged SST file.
  INGEST(15),
  /// Marks the store after this entry as the initial state of a new shard.
  SPLIT(20),
  /// Removes the records of some tokens from a key range of one column family.
  PURGE(21),
  /// Stores an intent batch.
  BATCH_PUT(24),
  /// Removes an intent batch. With a timestamp, the batch's writes become versions first.
  BATCH_RESOLVE(25);

  private static final EffectKind[] BY_CODE = new EffectKind[26];

  static {
    for (EffectKind kind : values()) {
      BY_CODE[kind.code] = kind;
    }
  }

  private final byte code;

  EffectKind(int code) {
    this.code = (byte) code;
  }

  byte code() {
    return code;
  }

  /// @throws MalformedEntryException if no kind has the code
  static EffectKind of(byte code) {
    if (code < 1 || code >= BY_CODE.length || BY_CODE[code] == null) {
      throw new MalformedEntryException("effect kind " + code + " is not known");
    }
    return BY_CODE[code];
  }
}
