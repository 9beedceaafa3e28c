package io.halcyon.router.replication;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.HistoryState;
import io.halcyon.rpc.state.Protections;
import io.halcyon.sql.catalog.store.StoredSlot;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The history protections of replication slots. Each is named after its slot's name and id, so a
/// late request cannot affect a newer slot of the same name. Thread-safe.
///
/// @param cached returns this router's copy of the protections
/// @param cluster applies a change and returns the result; blocks, and may throw {@link
///   HalcyonException}
public record SlotProtections(
    Supplier<HistoryState> cached,
    Function<HistoryChange, HistoryState> cluster,
    PhysicalClock clock) {
  /// Every change of a protection is sent to all processes, so it trails its slot by up to this.
  private static final long TRAIL_MILLIS_MAX = Duration.ofMinutes(1).toMillis();

  private static final int STEPS_PER_LIFETIME_MIN = 10;

  static String nameOf(StoredSlot slot) {
    return "%s%s %016x".formatted(Protections.SLOT_PREFIX, slot.name(), slot.id());
  }

  /// Returns the names of the protections of all slots, without blocking.
  List<String> names() {
    return cached.get().getProtectionsList().stream()
        .filter(Protections::isOfSlot)
        .map(HistoryProtection::getName)
        .toList();
  }

  /// Returns a slot's protection; null if it has expired or was released.
  @Nullable HistoryProtection find(StoredSlot slot) {
    HistoryProtection known = find(slot, cached.get());
    return known != null ? known : find(slot, cluster.apply(HistoryChange.getDefaultInstance()));
  }

  private @Nullable HistoryProtection find(StoredSlot slot, HistoryState state) {
    String name = nameOf(slot);
    return state.getProtectionsList().stream()
        .filter(each -> each.getName().equals(name) && each.getExpiresMillis() > clock.millis())
        .findAny()
        .orElse(null);
  }

  /// Protects the history from a slot's confirmed position on.
  void protect(StoredSlot slot) {
    HistoryProtection.Builder protection =
        HistoryProtection.newBuilder()
            .setName(nameOf(slot))
            .setTimestamp(slot.confirmed().timestamp())
            .setFeedRole("");
    var _ = cluster.apply(HistoryChange.newBuilder().setProtect(protection).build());
  }

  /// Moves a slot's protection up to its stored position, if it has fallen behind.
  ///
  /// @throws SqlError 55000 if the slot is lost
  void follow(StoredSlot slot) {
    HistoryProtection protection = find(slot);
    if (protection == null) {
      throw lost(slot.name());
    }
    long from = HlcTimestamp.millisOf(protection.getTimestamp());
    long lifetime = protection.getExpiresMillis() - from;
    long trail = HlcTimestamp.millisOf(slot.confirmed().timestamp()) - from;
    if (trail > Math.min(TRAIL_MILLIS_MAX, lifetime / STEPS_PER_LIFETIME_MIN)) {
      protect(slot);
    }
  }

  void release(String name) {
    var _ = cluster.apply(HistoryChange.newBuilder().setRelease(name).build());
  }

  static SqlError lost(String slot) {
    return new SqlError(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            "cannot read from logical replication slot \"%s\"".formatted(slot))
        .withDetail(
            "The slot is lost: its position became older than node.replica.protection-max, its"
                + " history exceeded node.replica.slot-bytes-max, or its history protection was released.")
        .withHint("Drop the slot, create it again, and copy the tables again.");
  }
}
