package io.halcyon.raftstorage.engine.format;

import java.nio.charset.StandardCharsets;

/// The column families of a store. Their names and layouts are on disk and must never change.
public enum ColumnFamily {
  /// The applied position and the named metadata records. Uses RocksDB's mandatory default family.
  META(0, "default", Access.SMALL),
  /// `key → ts (8) | expires at (8) | value`: the current version; a deleted key has no record.
  NEWEST(1, "newest", Access.POINT),
  /// `bucket (4) | escaped key | terminator (2) | superseded ts (8) → ts (8) | flags (1) | expires
  /// at (8) | value`.
  HISTORY(2, "history", Access.RANGE),
  /// `key → intent`.
  INTENTS(3, "intents", Access.SMALL),
  /// `key → transaction record`; stays until it is removed.
  TXNS(4, "txns", Access.SMALL),
  /// `bucket (4) | session (8) | sequence (8) → token of the request's first key (8) | outcome`.
  OUTCOMES(5, "outcomes", Access.POINT),
  /// `expires at millis (8) | key → ts (8)`: only for newest versions that have a time to live.
  EXPIRY(6, "expiry", Access.RANGE),
  /// `bucket of creation (4) | key → record`: how attempts ended. Records are dropped by age, below
  /// the deduplication horizon.
  REMEMBERED(7, "remembered", Access.POINT),
  /// `name → the writes of an intent batch`. Only a store that has had a batch has this family.
  BATCHES(8, "batches", Access.SMALL);

  /// The access pattern of a family, which determines its RocksDB options.
  public enum Access {
    /// Point lookups, often of absent keys. The family has a Bloom filter.
    POINT,
    /// Read by iterator and dropped by range.
    RANGE,
    /// Little data, short-lived.
    SMALL
  }

  private final byte code;
  private final String familyName;
  private final Access access;

  ColumnFamily(int code, String familyName, Access access) {
    this.code = (byte) code;
    this.familyName = familyName;
    this.access = access;
  }

  /// Returns the family's code in log entries.
  public byte code() {
    return code;
  }

  public byte[] nameBytes() {
    return familyName.getBytes(StandardCharsets.UTF_8);
  }

  public String familyName() {
    return familyName;
  }

  /// Returns whether the family is created by its first write. Release 0.2.0 cannot open a store
  /// that has it.
  public boolean isOptional() {
    return this == BATCHES;
  }

  public Access access() {
    return access;
  }
}
