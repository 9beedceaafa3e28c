/// Locks that a shard's leader keeps in memory: queues by age per key, in four modes.
///
/// They are lost with the leader, so a commit verifies that its locks are still held. Start with
/// {@link io.halcyon.txn.lock.LockTable}.
@NullMarked
package io.halcyon.txn.lock;

import org.jspecify.annotations.NullMarked;
