package io.halcyon.raftstorage.ratis;

/// A log file that is no longer written to.
record ClosedSegment(long firstIndex, long lastIndex, long bytes) {}
