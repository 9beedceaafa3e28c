package io.halcyon.txn.movement;

/// What a shard's replicated record says of its tokens: with which epoch what it owns last changed,
/// and whose records it takes in. It is judged when nothing else of the shard is on its way through
/// the log, so what is allowed stays so until it is applied.
///
/// | step | allowed if | then |
/// |---|---|---|
/// | admit session s for some tokens | none of them is owned, s is later than any before | only s writes records |
/// | write records in session s | s is admitted | |
/// | own a ring's part from epoch e on | e is later than any before | no session is admitted |
/// | the same in session s | also, s is admitted | no session is admitted |
/// | delete records that were left | none of their tokens is owned, no session is admitted | |
///
/// Immutable.
///
/// @param epoch of the ring with which what the shard owns last changed
/// @param latest the latest session ever admitted
/// @param open whether it still is
public record Tenure(long epoch, Session latest, boolean open) {
  public static final Tenure FIRST = new Tenure(0, Session.NONE, false);

  public boolean mayAdmit(Session session, boolean ownsAny) {
    return !ownsAny && session.compareTo(latest) > 0;
  }

  public Tenure admitted(Session session) {
    return new Tenure(epoch, session, true);
  }

  public boolean mayWrite(Session session) {
    return open && session.equals(latest);
  }

  public boolean mayOwn(long newEpoch) {
    return newEpoch > epoch;
  }

  public Tenure owning(long newEpoch) {
    return new Tenure(newEpoch, latest, false);
  }

  public boolean mayClean(boolean ownsAny) {
    return !ownsAny && !open;
  }
}
