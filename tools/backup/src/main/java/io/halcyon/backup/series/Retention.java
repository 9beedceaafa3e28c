package io.halcyon.backup.series;

import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.series.Series.Member;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The rule by which rotations and continuous backups delete finished backups. A backup goes if:
///
/// - it is {@linkplain Member#rotated rotated}, and no moment from `limit` on is restored from it;
/// - a newer, complete, rotated backup of the same cluster covers its {@link Scope};
/// - it is not the base of a backup that stays, and nothing reads it (see {@link ReadMarker}).
///
/// The backup that replaces another may go in the same run, but only for a still newer one that
/// covers both.
///
/// @param limit the oldest packed timestamp that must stay restorable
/// @param logged whether a log makes the moments between the backups restorable
public record Retention(long limit, Instant now, boolean logged) {
  /// @param deleted the places of the deleted backups
  /// @param remaining oldest first
  /// @param warnings why backups stay beyond their time
  public record Outcome(List<String> deleted, List<Member> remaining, List<String> warnings) {}

  /// Deletes the backups that the rule lets go.
  ///
  /// @param members oldest first
  /// @param neededBefore older backups stay, because one that cannot be read may be based on them
  public Outcome apply(List<Member> members, Instant neededBefore) throws IOException {
    Chains chains = new Chains(members);
    // By id, not by place: a base that was moved can be moved back.
    Set<String> bases = new HashSet<>();
    List<String> deleted = new ArrayList<>();
    List<Member> remaining = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    // Newest first: a backup is deleted before its base, so the rest of a chain stays restorable.
    for (Member member : members.reversed()) {
      if (member.rotated()
          && member.timestamp() < limit
          && !bases.contains(member.manifest().id())
          && !member.time().isBefore(neededBefore)
          && mayGo(member, remaining, chains, warnings)) {
        member.directory().delete();
        deleted.add(member.place());
      } else {
        remaining.add(member);
        Manifest.Base base = member.manifest().base();
        if (base != null) {
          bases.add(base.id());
        }
      }
    }
    return new Outcome(deleted, remaining.reversed(), warnings);
  }

  /// @param newer the later backups that stay
  private boolean mayGo(Member member, List<Member> newer, Chains chains, List<String> warnings)
      throws IOException {
    if (!isReplaced(member, newer, chains)) {
      // A log begins at a backup before the limit.
      if (!logged) {
        warnings.add(
            ("warning: %s and its bases stay until you delete them: no newer, complete backup has"
                    + " %s of cluster %s")
                .formatted(
                    member.place(), member.scope().describe(), member.manifest().clusterId()));
      }
      return false;
    }
    List<String> readers = ReadMarker.current(member.directory(), now);
    if (!readers.isEmpty()) {
      warnings.add(
          "warning: %s stays while a restore or backup reads it; if none does, delete its file %s"
              .formatted(member.place(), String.join(" and ", readers)));
    }
    return readers.isEmpty();
  }

  private boolean isReplaced(Member member, List<Member> newer, Chains chains) throws IOException {
    for (Member other : newer) {
      if (other.rotated()
          && other.timestamp() > member.timestamp()
          && (!logged || other.timestamp() <= limit)
          && other.manifest().clusterId().equals(member.manifest().clusterId())
          && other.scope().covers(member.scope())
          && chains.fullBackupOf(other) != null) {
        return true;
      }
    }
    return false;
  }
}
