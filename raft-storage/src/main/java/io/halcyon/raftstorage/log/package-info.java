/// The interface through which a replica uses its replicated log.
///
/// Defines the contract for proposals, leadership events, membership changes and checkpoints. Must
/// not depend on a Raft implementation. Start reading at {@link
/// io.halcyon.raftstorage.log.ReplicatedLog}; its implementations are `raftstorage.ratis.RatisLog`
/// and, among the tests, `InMemoryLog`.
@NullMarked
package io.halcyon.raftstorage.log;

import org.jspecify.annotations.NullMarked;
