package io.halcyon.client;

/// A lock's name with the fencing token of one holder. A write that is conditioned on it takes
/// effect only while the lock is held under that token. It may be handed to other processes.
///
/// @param token greater than that of every earlier holder of the name
public record Fence(String name, long token) {
  io.halcyon.proto.v1.Fence message() {
    return io.halcyon.proto.v1.Fence.newBuilder()
        .setName(Text.byteString(name))
        .setToken(token)
        .build();
  }
}
