package io.halcyon.client;

import java.util.Optional;

/// The lease, fence and return value of a write. Immutable.
///
/// @param lease the ID of the lease to attach the written keys to; 0 for none
/// @param fence if present and not the current holder's fence, the write fails with `WrongValue`
///   and has no effect
/// @param returnsPrevious whether a put or a delete returns the previous entries
public record WriteOptions(long lease, Optional<Fence> fence, boolean returnsPrevious) {
  public static final WriteOptions DEFAULT = new WriteOptions(0, Optional.empty(), false);

  public WriteOptions withLease(long id) {
    return new WriteOptions(id, fence, returnsPrevious);
  }

  public WriteOptions withFence(Fence held) {
    return new WriteOptions(lease, Optional.of(held), returnsPrevious);
  }

  public WriteOptions withPrevious() {
    return new WriteOptions(lease, fence, true);
  }
}
