package io.halcyon.raftstorage.engine.read;

/// A key whose newest version is past its time to live.
///
/// @param timestamp packed timestamp of that version. Delete the key only if the version is still
///   the newest
public record ExpiredKey(byte[] key, long timestamp, long expiresAtMillis) {}
