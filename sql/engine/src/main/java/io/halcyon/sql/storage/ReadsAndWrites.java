package io.halcyon.sql.storage;

/// Reads and writes keys in a transaction, without locks.
public interface ReadsAndWrites extends StorageReads, StorageWrites {}
