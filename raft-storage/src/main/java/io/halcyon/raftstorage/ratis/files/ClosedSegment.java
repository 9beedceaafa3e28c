package io.halcyon.raftstorage.ratis.files;

/// A log file that is no longer written to.
public record ClosedSegment(long firstIndex, long lastIndex, long bytes) {}
