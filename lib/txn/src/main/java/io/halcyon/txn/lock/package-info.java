/// The in-memory locks of a shard's leader, with four modes and an age-ordered queue per key.
///
/// The locks are lost if the leader fails, so a commit verifies that its locks are still held.
/// Start with {@link io.halcyon.txn.lock.LockTable}.
@NullMarked
package io.halcyon.txn.lock;

import org.jspecify.annotations.NullMarked;
