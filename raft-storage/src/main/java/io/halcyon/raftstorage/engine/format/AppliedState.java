package io.halcyon.raftstorage.engine.format;

/// The store's state after the last applied entry. It is written in the same batch as the entry's
/// data (S1).
///
/// On disk: `term (8) | index (8) | bound (8) | bound term (8) | closed ts (8) | max ts (8)`.
///
/// @param bound greatest bound B of the applied entries
/// @param boundTerm term of the entry that carried that bound
/// @param maxTimestamp greatest timestamp of any version or deletion
public record AppliedState(
    long term, long index, long bound, long boundTerm, long closedTs, long maxTimestamp) {
  public static final AppliedState NONE = new AppliedState(0, 0, 0, 0, 0, 0);
  public static final int BYTES = 48;

  public AppliedPosition position() {
    return new AppliedPosition(term, index);
  }

  public AppliedState skippedTo(long nextTerm, long nextIndex) {
    return new AppliedState(nextTerm, nextIndex, bound, boundTerm, closedTs, maxTimestamp);
  }

  public AppliedState after(
      long nextTerm, long nextIndex, long entryBound, long entryClosed, long entryMaxTs) {
    boolean higher = entryBound > bound;
    return new AppliedState(
        nextTerm,
        nextIndex,
        higher ? entryBound : bound,
        higher ? nextTerm : boundTerm,
        Math.max(closedTs, entryClosed),
        Math.max(maxTimestamp, entryMaxTs));
  }

  public void encode(byte[] target) {
    Layout.LONG.set(target, 0, term);
    Layout.LONG.set(target, 8, index);
    Layout.LONG.set(target, 16, bound);
    Layout.LONG.set(target, 24, boundTerm);
    Layout.LONG.set(target, 32, closedTs);
    Layout.LONG.set(target, 40, maxTimestamp);
  }

  public static AppliedState decode(byte[] bytes) {
    return new AppliedState(
        (long) Layout.LONG.get(bytes, 0),
        (long) Layout.LONG.get(bytes, 8),
        (long) Layout.LONG.get(bytes, 16),
        (long) Layout.LONG.get(bytes, 24),
        (long) Layout.LONG.get(bytes, 32),
        (long) Layout.LONG.get(bytes, 40));
  }
}
