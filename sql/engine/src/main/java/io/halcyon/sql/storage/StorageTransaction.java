package io.halcyon.sql.storage;

/// One transaction over stored keys (keyspace byte included), in all its roles. Code that needs
/// only one of them takes that role's interface. The rest of this contract holds for each role.
///
/// Calls block, and throw {@link io.halcyon.core.failure.HalcyonException}: with `MustRestart` or
/// `Conflicted` for a serialization failure, `LockNotAvailable` if a lock cannot be acquired (the
/// transaction continues), `TxnEnded` if the transaction has ended, `Ambiguous` if a commit's
/// outcome is unknown. Owned by one thread at a time, except {@link #cancel}. Arrays that are
/// passed in or returned must not be modified afterwards.
public interface StorageTransaction
    extends LockingAccess,
        TableStorage,
        HeldLocks,
        LockHints,
        CommitConditions,
        SpillMaps,
        TransactionLifecycle {}
