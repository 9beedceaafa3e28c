package io.halcyon.sql.catalog.store;

import io.halcyon.sql.context.ReplicationSlots.Reader;
import io.halcyon.sql.value.Lsn;
import org.jspecify.annotations.Nullable;

/// A replication slot as {@link SlotStore} keeps it.
///
/// @param id a random number, which tells it from earlier and later slots of the same name
/// @param holder the last session that acquired it and has not released it; its lease may be over
public record StoredSlot(
    String name,
    long id,
    int databaseId,
    State state,
    boolean twoPhase,
    Lsn confirmed,
    @Nullable Holder holder) {
  /// The names are stored. Only a persistent slot outlasts the lease of its holder.
  public enum State {
    /// Its history is not protected yet.
    CREATING,
    TEMPORARY,
    PERSISTENT
  }

  /// @param token a random number for each acquisition
  /// @param until the last timestamp of its lease
  public record Holder(long token, long until, Reader reader) {}

  /// Returns the holder whose lease covers a timestamp; null if the slot is free.
  public @Nullable Holder holderAt(long timestamp) {
    return holder != null && holder.until() >= timestamp ? holder : null;
  }

  public boolean isHeldBy(long token) {
    return holder != null && holder.token() == token;
  }

  public boolean existsAt(long timestamp) {
    return state == State.PERSISTENT || holderAt(timestamp) != null;
  }

  public StoredSlot with(Lsn position, @Nullable Holder other) {
    return new StoredSlot(name, id, databaseId, state, twoPhase, position, other);
  }

  public StoredSlot in(State other) {
    return new StoredSlot(name, id, databaseId, other, twoPhase, confirmed, holder);
  }
}
