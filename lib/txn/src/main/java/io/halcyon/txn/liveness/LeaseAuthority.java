package io.halcyon.txn.liveness;

import io.halcyon.core.id.Incarnation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// The system shard leader's side of rule C3: decides which members' leases have certainly expired,
/// so that they may be declared down.
///
/// A member is expired when a full lease plus the margin has passed since two moments: the
/// evaluation of its last request here, and the last moment at which a previous leader can have
/// counted a request. A new leader does not know its predecessors' grants, so it waits for them to
/// expire.
///
/// The second moment is the arrival of the last entry of an earlier term, which is long before the
/// election if the predecessor died. Each grant waits for an entry that is proposed after its
/// request. That entry is committed, so it is in this leader's log (Raft's leader completeness),
/// and it arrived after the request was sent. Requests that this replica counted in an earlier term
/// have its own entries; it remembers the latest such request.
///
/// | state | input | next state |
/// |---|---|---|
/// | not leading | `leadershipGained(a, g)` | leading since g; only a is known |
/// | leading | `renewed(m, n)`, m not being declared down | m counts from n; granted |
/// | leading | `renewed(m, n)`, m being declared down | unchanged; refused |
/// | leading | `expired` | every returned member is being declared down from then on |
/// | leading | `leadershipLost` | not leading |
///
/// The caller must guarantee what no clock can: **a grant is sent only after an entry that was
/// proposed after `renewed` returned true has been applied in the same term.** Otherwise a deposed
/// leader could keep granting while its successor waits one lease and declares the same member
/// down. One entry serves all requests that waited for it. A successor is elected after such an
/// entry, which reaches it after the request was sent, so its wait outlasts the lease.
///
/// Likewise, a declaration must be an entry evaluated in the term in which {@link #expired} was
/// called (S2). If the same node proposed it in a later term, it could hit a member that has
/// renewed in between.
///
/// Thread-safe.
public final class LeaseAuthority {
  private static final int LEASES_IF_REACHABLE = 3;

  private final long waitNanos;
  private final Map<Incarnation, Long> renewedAtNanos = new HashMap<>();
  private final Set<Incarnation> declaring = new HashSet<>();
  private boolean leading;
  private boolean checkedInTerm;
  private long electedNanos;
  private long grantedNanos;
  private boolean counted;
  private long countedNanos;

  /// @param leaseNanos length of a lease
  /// @param marginNanos allowance for monotonic clocks that run at different rates: at least the
  ///   lease's length times the greatest relative difference
  public LeaseAuthority(long leaseNanos, long marginNanos) {
    if (leaseNanos <= 0 || marginNanos < 0) {
      throw new IllegalArgumentException(
          "lease must be positive and margin not negative: " + leaseNanos + ", " + marginNanos);
    }
    this.waitNanos = leaseNanos + marginNanos;
  }

  /// Starts leading.
  ///
  /// @param lastEntryNanos the monotonic clock at or after the arrival of the last entry of another
  ///   leader; the time of the election if that is unknown
  /// @param nowNanos the monotonic clock at or after the election
  public synchronized void leadershipGained(long lastEntryNanos, long nowNanos) {
    leadershipLost();
    leading = true;
    checkedInTerm = false;
    electedNanos = nowNanos;
    grantedNanos = counted && countedNanos - lastEntryNanos > 0 ? countedNanos : lastEntryNanos;
  }

  public synchronized boolean leading() {
    return leading;
  }

  public synchronized void leadershipLost() {
    leading = false;
    renewedAtNanos.clear();
    declaring.clear();
  }

  /// Counts a member's lease from now; called when its request (or its registration) is evaluated.
  ///
  /// @return whether the request may be granted, once an entry proposed afterwards has been applied
  ///   in this term; false if this node does not lead, or the member is being declared down
  public synchronized boolean renewed(Incarnation member, long nowNanos) {
    if (!leading || declaring.contains(member)) {
      return false;
    }
    renewedAtNanos.merge(member, nowNanos, (a, b) -> b - a > 0 ? b : a);
    if (!counted || nowNanos - countedNanos > 0) {
      countedNanos = nowNanos;
    }
    counted = true;
    return true;
  }

  /// Returns whether a known lease has expired, or no lease has been checked in this term yet.
  /// Otherwise {@link #expired} need not be called. This check is cheap.
  public synchronized boolean overdue(long nowNanos) {
    return leading
        && (!checkedInTerm
            || renewedAtNanos.values().stream().anyMatch(at -> nowNanos - at >= waitNanos));
  }

  /// Returns the `members`, including joining ones, that may be declared down. Their requests are
  /// refused from now on, because the declaration may already be in flight. They are returned again
  /// until they are no longer members.
  ///
  /// @param health estimates a member's health; no result affects safety. Members that are not dead
  ///   get a full lease from the election to find the new leader. Members whose clocks still arrive
  ///   get several leases, because they are probably short of CPU, and rejoining would make that
  ///   worse
  public List<Incarnation> expired(
      Collection<Incarnation> members, Function<Incarnation, MemberHealth> health, long nowNanos) {
    return expired(members, health, nowNanos, 0);
  }

  /// Like {@link #expired(Collection, Function, long)}, for a leader that lacks CPU.
  ///
  /// @param graceNanos extra time for members that are not dead, whose requests this process may
  ///   have been too slow to see
  public synchronized List<Incarnation> expired(
      Collection<Incarnation> members,
      Function<Incarnation, MemberHealth> health,
      long nowNanos,
      long graceNanos) {
    declaring.retainAll(members);
    if (!leading) {
      return List.of();
    }
    // Any member at the time of the election may hold a lease from a previous leader.
    long unknownSince = checkedInTerm ? nowNanos : grantedNanos;
    checkedInTerm = true;
    members.forEach(member -> renewedAtNanos.putIfAbsent(member, unknownSince));
    List<Incarnation> expired = new ArrayList<>();
    for (Incarnation member : members) {
      long since = renewedAtNanos.getOrDefault(member, unknownSince);
      boolean over = nowNanos - since >= waitNanos && nowNanos - grantedNanos >= waitNanos;
      long silentNanos = Math.min(nowNanos - since, nowNanos - electedNanos) - graceNanos;
      boolean hadTime =
          switch (health.apply(member)) {
            case DEAD -> true;
            case SILENT -> silentNanos >= waitNanos;
            case HEARD -> silentNanos >= LEASES_IF_REACHABLE * waitNanos;
          };
      if ((over && hadTime) || declaring.contains(member)) {
        declaring.add(member);
        expired.add(member);
      }
    }
    // A registration counts from its request, which precedes its log entry, so keep the time until
    // then.
    renewedAtNanos
        .entrySet()
        .removeIf(
            known -> !members.contains(known.getKey()) && nowNanos - known.getValue() > waitNanos);
    return List.copyOf(expired);
  }
}
