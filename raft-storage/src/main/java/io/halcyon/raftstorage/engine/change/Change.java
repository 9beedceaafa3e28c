package io.halcyon.raftstorage.engine.change;

/// One version or deletion of a key.
///
/// @param timestamp packed HLC timestamp of the change
/// @param deleted whether the key was deleted; the value is then empty
public record Change(
    byte[] key, long timestamp, boolean deleted, long expiresAtMillis, byte[] value) {}
