/// The peer transport: one pair of connections carries all messages between two nodes.
///
/// Owns dialling, the handshake, framing, batching, queue limits and the clock reading in every
/// frame header (rule C2). Must not depend on Raft or shards: services register by number and
/// exchange byte arrays. The only package that may import Netty. Start reading at {@link
/// io.halcyon.raftstorage.transport.PeerTransport}, then {@link
/// io.halcyon.raftstorage.transport.Outbox} for how frames are built.
@NullMarked
package io.halcyon.raftstorage.transport;

import org.jspecify.annotations.NullMarked;
