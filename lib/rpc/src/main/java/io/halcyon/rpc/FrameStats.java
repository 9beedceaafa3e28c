package io.halcyon.rpc;

/// Counters of a connection since it was opened.
///
/// @param frames the frames sent
/// @param operations the operations sent; dividing by `frames` gives the mean batch size
/// @param connects the number of streams established
/// @param refused the operations rejected because too many were outstanding
/// @param expired the operations whose deadline passed without a response
public record FrameStats(long frames, long operations, long connects, long refused, long expired) {}
