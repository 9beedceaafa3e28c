package io.halcyon.sql.storage;

/// A transaction's shard requests during some period.
///
/// @param shards the number of shards that were contacted, or that will get writes at the commit
/// @param requests the number of requests, excluding heartbeats
/// @param retries the number of failed requests: no leader, no response, or blocked by another
///   transaction
/// @param bytes the size of the returned keys, values and fragment results
/// @param shardsWritten the number of shards that the transaction writes, including writes before
///   this period
public record Traffic(int shards, long requests, long retries, long bytes, int shardsWritten) {}
