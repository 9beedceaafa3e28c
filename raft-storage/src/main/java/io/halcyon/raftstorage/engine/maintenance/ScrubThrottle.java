package io.halcyon.raftstorage.engine.maintenance;

/// Limits the rate at which a scrub reads stored data to verify it.
@FunctionalInterface
public interface ScrubThrottle {
  /// Reports that this many bytes were read. May block to enforce the rate limit.
  ///
  /// @return whether to continue the scrub
  boolean onRead(long bytes);
}
