package io.halcyon.client;

/// A lock name and the fencing token of one holder. A fenced write is applied only while the lock
/// is held with that token. A fence may be passed to other processes.
///
/// @param token greater than the token of every earlier holder of the lock
public record Fence(String name, long token) {
  io.halcyon.proto.v1.Fence message() {
    return io.halcyon.proto.v1.Fence.newBuilder()
        .setName(Text.byteString(name))
        .setToken(token)
        .build();
  }
}
