package io.halcyon.raftstorage.engine.read;

import java.util.List;

/// The keys of a short range that a sample has drawn.
///
/// @param keys ascending; none if all were deleted
/// @param following some keys directly after the range, fewer than it has itself
/// @param bytes the size of the keys and their values
/// @param weight the inverse of the probability with which the range was drawn
public record KeyBlock(List<byte[]> keys, List<byte[]> following, long bytes, double weight) {}
