package io.halcyon.txn.movement;

/// The replicated state with which a shard fences stale steps of token moves: the epoch of its last
/// ownership change, and the session whose records it accepts. The leader checks a step while the
/// shard has no other entry in flight, so the check remains valid until the step is applied.
///
/// | step | allowed if | then |
/// |---|---|---|
/// | admit session s for some tokens | none of them is owned, s is later than any before | only s writes records |
/// | write records in session s | s is admitted | |
/// | own a part of the ring from epoch e | e is later than any before | no session is admitted |
/// | the same in session s | also, s is admitted | no session is admitted |
/// | delete leftover records | none of their tokens is owned, no session is admitted | |
///
/// Immutable.
///
/// @param epoch the ring epoch of the shard's last ownership change
/// @param latest the latest session ever admitted
/// @param open whether that session is still admitted
public record OwnershipFence(long epoch, MoveSession latest, boolean open) {
  public static final OwnershipFence FIRST = new OwnershipFence(0, MoveSession.NONE, false);

  public boolean mayAdmit(MoveSession session, boolean ownsAny) {
    return !ownsAny && session.compareTo(latest) > 0;
  }

  public OwnershipFence withSession(MoveSession session) {
    return new OwnershipFence(epoch, session, true);
  }

  public boolean mayWrite(MoveSession session) {
    return open && session.equals(latest);
  }

  public boolean mayOwn(long newEpoch) {
    return newEpoch > epoch;
  }

  public OwnershipFence withEpoch(long newEpoch) {
    return new OwnershipFence(newEpoch, latest, false);
  }

  public boolean mayClean(boolean ownsAny) {
    return !ownsAny && !open;
  }
}
