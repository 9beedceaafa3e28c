package io.halcyon.sql.storage;

/// Reads, locks and writes keys in a transaction.
public interface LockingAccess extends ReadsAndWrites, LockingReads, HeldLocks {}
