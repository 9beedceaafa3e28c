package io.halcyon.client;

/// The holder of a lock, or the leader of an election.
///
/// @param value the value that the leader campaigned with or last proclaimed; empty for a plain
///   lock
public record Holder(long lease, Fence fence, String value) {}
