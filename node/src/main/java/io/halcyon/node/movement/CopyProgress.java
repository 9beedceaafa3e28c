package io.halcyon.node.movement;

import com.google.protobuf.ByteString;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;

/// How far the records of one movement are copied, and what is to be copied next
/// (docs/internals/rebalancing.md#moving-tokens).
///
/// A copy is a series of slices, each of them written whole before the next is read. A slice either
/// walks on through the source's store, or catches up with what was written there since it is
/// followed. Only the walk is throttled: the rest is as much as clients write, and the source can
/// note only so much of it.
///
/// Owned by the mover's thread.
final class CopyProgress {
  /// What the target copies between two looks at the operator's wishes, at most.
  private static final long SLICE_BYTES = 16 << 20;

  /// So few records are copied in no time while nobody serves their tokens.
  private static final int TOUCHED_FEW = 500;

  /// If writers are faster than the copy, more are put up with, by and by up to this many.
  private static final int TOUCHED_MAX = 50_000;

  private static final int ROUNDS_PATIENT = 4;

  /// The walk waits for more than these.
  private static final int TOUCHED_MANY = 2_000;

  /// After so many sessions that have copied nothing, another replica of the source is tried.
  private static final int FRUITLESS_MAX = 10;

  /// The same after so many hand-overs that came to nothing: each has kept clients waiting.
  private static final int RELEASES_MAX = 3;

  private final String source;
  private final int followedSince;
  private ByteString cursor = ByteString.EMPTY;
  private boolean walked;
  private long slice = 1;
  private long bytes;
  private int touched;
  private int rounds;
  private int fruitless;
  private int releases;
  private long walkBegunNanos;
  private long walkBytes;

  /// @param source address of the node whose replica is followed
  /// @param followedSince the attempt in which that began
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

  /// Takes note of a new session; returns whether it should go on from here.
  boolean resumes() {
    return fruitless++ < FRUITLESS_MAX && releases < RELEASES_MAX;
  }

  /// Takes note that the source has given the tokens up.
  void released() {
    releases++;
  }

  /// Returns how long there is nothing to do, in nanoseconds.
  ///
  /// @param limit bytes per second; 0 for none
  long idleNanos(long nowNanos, long limit) {
    return touched > TOUCHED_MANY ? 0 : owedNanos(nowNanos, limit);
  }

  private long owedNanos(long nowNanos, long limit) {
    return limit == 0 || walkBytes == 0
        ? 0
        : Math.max(0, (long) (walkBytes * 1e9 / limit) - (nowNanos - walkBegunNanos));
  }

  /// Makes a request one for the next slice.
  MoveTokensRequest.Builder next(MoveTokensRequest.Builder copy, long nowNanos, long limit) {
    boolean walks = !walked && touched <= TOUCHED_MANY && owedNanos(nowNanos, limit) == 0;
    return copy.setSourceAddress(source)
        .setSlice(slice)
        .setTouched(!walks)
        .setCursor(walks ? cursor : ByteString.EMPTY)
        .setBytesMax(walks && limit > 0 ? Math.min(limit, SLICE_BYTES) : SLICE_BYTES);
  }

  /// Takes note of a slice that the target has written.
  ///
  /// @param begunNanos when it was asked for
  /// @return whether so little is left that the tokens may be handed over
  boolean copied(
      MoveTokensRequest.Builder asked, MoveTokensResponse part, long begunNanos, long limit) {
    slice++;
    fruitless = 0;
    bytes += part.getBytes();
    touched = part.getTouched();
    if (!asked.getTouched()) {
      walked = !part.getMore();
      cursor = part.getCursor();
      walkBegunNanos = begunNanos;
      walkBytes = part.getBytes();
      return false;
    }
    if (!walked || owedNanos(begunNanos, limit) > 0) {
      return false;
    }
    rounds++;
    long few = (long) TOUCHED_FEW << Math.min(rounds / ROUNDS_PATIENT, 8);
    return touched <= Math.min(few, TOUCHED_MAX);
  }
}
