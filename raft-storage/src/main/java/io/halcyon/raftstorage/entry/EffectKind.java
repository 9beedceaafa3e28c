package io.halcyon.raftstorage.entry;

/// What one effect of an entry does to the store.
public enum EffectKind {
  /// Writes a version of a key.
  PUT(1),
  /// Deletes a key as of a timestamp.
  DELETE(2),
  /// Remembers the outcome of a request id (T3).
  OUTCOME(3),
  /// Sets or, with an empty value, removes a free-form record of the shard.
  META(4),
  /// Sets the intent record of a key.
  INTENT_PUT(5),
  INTENT_REMOVE(6),
  /// Sets a transaction record.
  TXN_PUT(7),
  TXN_REMOVE(8),
  /// Remembers a record for as long as what was created when it was is not forgotten.
  REMEMBER(9),
  /// Raises the mark below which what is remembered may be dropped.
  FORGET_BEFORE(10),
  /// Sets a record of the store as it was in another shard's store: tokens are moving.
  RECORD_PUT(11),
  RECORD_REMOVE(12),
  /// Writes versions of many keys that had none before.
  LOAD(13),
  /// Removes the newest versions of a range of keys that nobody reads any more.
  DROP(14),
  /// As `LOAD`, but the keys are in a staged SST file.
  INGEST(15),
  /// Marks the store after this entry as the first state of a new shard.
  SPLIT(20),
  /// Removes the records of some tokens from a key range of one column family.
  PURGE(21);

  private static final EffectKind[] BY_CODE = new EffectKind[22];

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
