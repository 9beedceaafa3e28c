package io.halcyon.sql.storage;

/// Reads and locks keys in a transaction. It cannot write.
public interface LockingReads extends StorageReads, RowLocks {}
