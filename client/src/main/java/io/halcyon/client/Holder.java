package io.halcyon.client;

/// Who holds a lock, or leads an election.
///
/// @param value as campaigned with or proclaimed; empty for a plain lock
public record Holder(long lease, Fence fence, String value) {}
