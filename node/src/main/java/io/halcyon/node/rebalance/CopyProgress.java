package io.halcyon.node.rebalance;

import com.google.protobuf.ByteString;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;

/// Tracks how far the records of one token move have been copied, and picks what to copy next
/// (docs/internals/rebalancing.md#moving-tokens).
///
/// A copy is a series of slices; each is written completely before the next is read. A slice either
/// continues the walk through the source's store, or catches up with the *touched* records, which
/// were written since tracking began. Only the walk is throttled: catching up must keep up with
/// clients, and the source can track only a limited number of records.
///
/// Owned by the mover's thread.
final class CopyProgress {
  /// The most that the target copies between two checks of the operator's settings.
  private static final long SLICE_BYTES = 16 << 20;

  /// This many records are copied quickly enough while their tokens are unavailable.
  private static final int TOUCHED_FEW = 500;

  /// If writers outpace the copy, the threshold for the handover rises gradually up to this.
  private static final int TOUCHED_MAX = 50_000;

  private static final int ROUNDS_PER_DOUBLING = 4;

  /// The walk pauses while there are more touched records than this.
  private static final int TOUCHED_MANY = 2_000;

  /// After this many sessions that copied nothing, another replica of the source is tried.
  private static final int EMPTY_SESSIONS_MAX = 10;

  /// Another replica is also tried after this many failed handovers, since each has blocked
  /// clients.
  private static final int RELEASES_MAX = 3;

  /// How often a copy that is otherwise complete asks whether the source still has intent batches.
  private static final long BATCH_POLL_NANOS = 50_000_000;

  private final String source;
  private final int followedSince;
  private ByteString cursor = ByteString.EMPTY;
  private boolean walked;
  private boolean awaitsBatches;
  private long slice = 1;
  private long bytes;
  private int touched;
  private int rounds;
  private int emptySessions;
  private int releases;
  private long walkBegunNanos;
  private long walkBytes;

  /// @param source the address of the node whose replica is copied
  /// @param followedSince the attempt in which that replica began tracking writes
  CopyProgress(String source, int followedSince) {
    this.source = source;
    this.followedSince = followedSince;
  }

  String source() {
    return source;
  }

  int followedSince() {
    return followedSince;
  }

  long bytes() {
    return bytes;
  }

  /// Records a new session, and returns whether it should resume from this progress.
  boolean tryResume() {
    return emptySessions++ < EMPTY_SESSIONS_MAX && releases < RELEASES_MAX;
  }

  /// Records that the source has released the tokens.
  void onReleased() {
    releases++;
  }

  /// Returns how long the throttle or the source's intent batches pause the copy, in nanoseconds.
  ///
  /// @param limit bytes per second; 0 for none
  long idleNanos(long nowNanos, long limit) {
    if (touched > TOUCHED_MANY) {
      return 0;
    }
    return Math.max(owedNanos(nowNanos, limit), walked && awaitsBatches ? BATCH_POLL_NANOS : 0);
  }

  private long owedNanos(long nowNanos, long limit) {
    return limit == 0 || walkBytes == 0
        ? 0
        : Math.max(0, (long) (walkBytes * 1e9 / limit) - (nowNanos - walkBegunNanos));
  }

  /// Fills in a request for the next slice.
  MoveTokensRequest.Builder next(MoveTokensRequest.Builder copy, long nowNanos, long limit) {
    boolean walks = !walked && touched <= TOUCHED_MANY && owedNanos(nowNanos, limit) == 0;
    return copy.setSourceAddress(source)
        .setSlice(slice)
        .setTouched(!walks)
        .setCursor(walks ? cursor : ByteString.EMPTY)
        .setBytesMax(walks && limit > 0 ? Math.min(limit, SLICE_BYTES) : SLICE_BYTES);
  }

  /// Records a slice that the target has written.
  ///
  /// @param begunNanos when the slice was requested
  /// @return whether so little is left that the tokens may be handed over
  boolean onSliceCopied(
      MoveTokensRequest.Builder request, MoveTokensResponse part, long begunNanos, long limit) {
    slice++;
    emptySessions = 0;
    bytes += part.getBytes();
    touched = part.getTouched();
    awaitsBatches = part.getHoldsBatches();
    if (!request.getTouched()) {
      walked = !part.getMore();
      cursor = part.getCursor();
      walkBegunNanos = begunNanos;
      walkBytes = part.getBytes();
      return false;
    }
    if (!walked || awaitsBatches || owedNanos(begunNanos, limit) > 0) {
      return false;
    }
    rounds++;
    long few = (long) TOUCHED_FEW << Math.min(rounds / ROUNDS_PER_DOUBLING, 8);
    return touched <= Math.min(few, TOUCHED_MAX);
  }
}
