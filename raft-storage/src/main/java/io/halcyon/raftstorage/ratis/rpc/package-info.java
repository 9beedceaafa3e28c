/// A custom Ratis `RpcType` on top of the peer transport.
///
/// Owns the exchange of appends, votes and snapshot notifications of all groups between two nodes,
/// and the pipelined log appender, which needs no dedicated thread. Must not depend on shards,
/// stores or the state machine. Start reading at {@link
/// io.halcyon.raftstorage.ratis.rpc.HalcyonRpcType} (wiring), {@link
/// io.halcyon.raftstorage.ratis.rpc.PipelinedLogAppender} (leader) and {@link
/// io.halcyon.raftstorage.ratis.rpc.RaftInbound} (follower).
@NullMarked
package io.halcyon.raftstorage.ratis.rpc;

import org.jspecify.annotations.NullMarked;
