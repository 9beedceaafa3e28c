package io.halcyon.sql.context;

/// An advisory lock, as the SQL functions specify it.
///
/// @param space 0 for one 64-bit key, 1 for two 32-bit keys
/// @param shared whether the mode is shared instead of exclusive
/// @param ofTransaction whether it is released when the transaction ends
public record AdvisoryLock(int space, long number, boolean shared, boolean ofTransaction) {}
