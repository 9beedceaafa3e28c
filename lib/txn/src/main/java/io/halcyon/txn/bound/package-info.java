/// Rule C1: the timestamp bound in a shard's log, which limits the leader's reads and writes.
///
/// This package does not depend on Raft, networks or threads. Start with {@link
/// io.halcyon.txn.bound.LogBound}.
@NullMarked
package io.halcyon.txn.bound;

import org.jspecify.annotations.NullMarked;
