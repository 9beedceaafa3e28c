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

/// The routers' protected timestamps in the cluster state
/// (docs/internals/mvcc-storage.md#garbage-collection). Every replica respects them, so a long read
/// survives leader changes and token moves. They decide how long a read can run, never what it
/// sees: a replica rejects reads below its GC horizon.
///
/// Pure.
public final class ProtectedTimestampRecords {
  /// A protected timestamp expires this long after its last renewal, in case its router has died.
  private static final Duration LIFETIME = Duration.ofMinutes(10);

  /// The most history that can be protected beyond the GC window.
  private static final long EXTENSION_MAX = HlcTimestamp.packMillis(Duration.ofDays(1).toMillis());

  private static final int RECORDS_MAX = 1_000;
  private static final int HOLDER_CHARS_MAX = 300;

  private ProtectedTimestampRecords() {}

  /// Returns the state with a protected timestamp set, renewed or released.
  ///
  /// @throws HalcyonException if the request is malformed, or there are too many protected
  ///   timestamps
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
    if (others.getHoldsCount() >= RECORDS_MAX) {
      throw new HalcyonException(
          new Failure.Overloaded(
              RECORDS_MAX + " routers already have protected timestamps", LIFETIME));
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

  /// Returns the state without the protected timestamps that were not renewed in time; the same
  /// state if there are none.
  public static ClusterState expired(ClusterState before, long nowMillis) {
    // A renewal that is dated far ahead was made by a leader whose clock was wrong.
    return without(
        before, hold -> Math.abs(nowMillis - hold.getRenewedMillis()) > LIFETIME.toMillis());
  }

  private static ClusterState without(ClusterState before, Predicate<HistoryHold> ended) {
    List<HistoryHold> kept = before.getHoldsList().stream().filter(ended.negate()).toList();
    return kept.size() == before.getHoldsCount()
        ? before
        : before.toBuilder().clearHolds().addAllHolds(kept).build();
  }

  /// Returns the timestamp below which versions may be garbage collected.
  ///
  /// @param wanted the GC horizon without protected timestamps
  public static long gcHorizon(ClusterState state, long wanted) {
    long held =
        state.getHoldsList().stream()
            .mapToLong(HistoryHold::getTimestamp)
            .reduce(wanted, Math::min);
    return Math.max(held, gcHorizonMin(wanted));
  }

  /// Returns the timestamp below which versions may be collected regardless of protected
  /// timestamps.
  public static long gcHorizonMin(long wanted) {
    return wanted - EXTENSION_MAX;
  }
}
