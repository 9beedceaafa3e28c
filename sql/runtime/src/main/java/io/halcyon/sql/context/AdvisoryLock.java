package io.halcyon.sql.context;

/// An advisory lock, as functions name it.
///
/// @param space 0 for one number of 64 bits, 1 for two of 32
/// @param shared whether others may share it
/// @param ofTransaction whether it is released when the transaction ends
public record AdvisoryLock(int space, long number, boolean shared, boolean ofTransaction) {}
