package io.halcyon.node.system;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.HistoryHold;
import io.halcyon.proto.v1.HoldHistoryRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/// The holds on old versions in the cluster's state
/// (docs/internals/mvcc-storage.md#garbage-collection). Every replica goes by them, so a long read
/// outlasts its leaders and the movement of its keys. They decide how long a read can go on, never
/// what it sees: below its horizon a replica refuses.
///
/// Pure.
public final class HistoryHolds {
  /// After which nothing is kept any more for a router that has gone.
  private static final Duration LENGTH = Duration.ofMinutes(10);

  /// Nobody can hold more than this beyond the gc window.
  private static final long REACH = HlcTimestamp.packMillis(Duration.ofDays(1).toMillis());

  private static final int HOLDS_MAX = 1_000;
  private static final int HOLDER_CHARS_MAX = 300;

  private HistoryHolds() {}

  /// Returns the state with a hold set, renewed or ended.
  ///
  /// @throws HalcyonException if the request is malformed, or there are too many
  public static ClusterState changed(
      ClusterState before, HoldHistoryRequest request, long nowMillis) {
    if (request.getTimestamp() < 0 || request.getHolder().length() > HOLDER_CHARS_MAX) {
      throw new HalcyonException(
          new Failure.Invalid(
              "a protected timestamp must not be negative, and needs a short name"));
    }
    ClusterState others = without(before, hold -> hold.getId() == request.getId());
    if (request.getTimestamp() == 0) {
      return others;
    }
    if (others.getHoldsCount() >= HOLDS_MAX) {
      throw new HalcyonException(
          new Failure.Overloaded(HOLDS_MAX + " routers already have protected timestamps", LENGTH));
    }
    return others.toBuilder()
        .addHolds(
            HistoryHold.newBuilder()
                .setId(request.getId())
                .setHolder(request.getHolder())
                .setTimestamp(request.getTimestamp())
                .setRequestMillis(request.getRequestMillis())
                .setRenewedMillis(nowMillis))
        .build();
  }

  /// Returns the state without the holds that were not renewed in time; the same if there are none.
  public static ClusterState expired(ClusterState before, long nowMillis) {
    // One that is dated far ahead was renewed by a leader whose clock was wrong.
    return without(
        before, hold -> Math.abs(nowMillis - hold.getRenewedMillis()) > LENGTH.toMillis());
  }

  private static ClusterState without(ClusterState before, Predicate<HistoryHold> ended) {
    List<HistoryHold> kept = before.getHoldsList().stream().filter(ended.negate()).toList();
    return kept.size() == before.getHoldsCount()
        ? before
        : before.toBuilder().clearHolds().addAllHolds(kept).build();
  }

  /// Returns below which timestamp versions may go.
  ///
  /// @param wanted the same if nobody held any
  public static long collectible(ClusterState state, long wanted) {
    long held =
        state.getHoldsList().stream()
            .mapToLong(HistoryHold::getTimestamp)
            .reduce(wanted, Math::min);
    return Math.max(held, collectibleAnyway(wanted));
  }

  /// The same whichever holds there may be.
  public static long collectibleAnyway(long wanted) {
    return wanted - REACH;
  }
}
