package io.halcyon.sql.storage;

/// What a transaction has asked of shards during some time.
///
/// @param shards how many were asked, or will get writes at the commit
/// @param requests how many there were; those that only keep the transaction alive do not count
/// @param retries how many requests came to nothing: no leader, no answer, somebody in the way
/// @param bytes of the keys and values that came back, and of what shards have evaluated
/// @param shardsWritten on how many the transaction writes, whenever it has begun to
public record Traffic(int shards, long requests, long retries, long bytes, int shardsWritten) {}
