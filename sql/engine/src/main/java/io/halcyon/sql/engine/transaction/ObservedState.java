package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.storage.StorageTransaction;

/// What a transaction has observed of others. It observes more when its snapshot advances or it
/// acquires a lock.
public record ObservedState(StorageTransaction transaction, long snapshot, long locks) {}
