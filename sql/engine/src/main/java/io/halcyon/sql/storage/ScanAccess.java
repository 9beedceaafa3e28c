package io.halcyon.sql.storage;

/// Reads and locks a table's rows, on the router or at the shards. It cannot write.
public interface ScanAccess extends LockingReads, ShardEvaluation, BufferedWrites {}
