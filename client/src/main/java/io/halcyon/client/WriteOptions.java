package io.halcyon.client;

import java.util.Optional;

/// What a write is tied to, and what it returns. Immutable.
///
/// @param lease that the keys which are put are attached to; 0 for none
/// @param fence unless it is the holder's, the write fails with `WrongValue` and has no effect
/// @param returnsPrevious whether a put or a deletion returns what it has replaced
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
