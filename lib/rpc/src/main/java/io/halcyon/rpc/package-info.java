/// The gRPC infrastructure shared by client-to-router and router-to-node connections: frames as
/// gRPC messages, multiplexed batching streams and their server side, server and channel factories
/// on shared event loops, and the mapping between failures and gRPC statuses.
///
/// This package must not interpret operations; routing, retries and storage belong elsewhere. Start
/// reading at {@link io.halcyon.rpc.FrameConnection} and {@link io.halcyon.rpc.FrameServer}.
@NullMarked
package io.halcyon.rpc;

import org.jspecify.annotations.NullMarked;
