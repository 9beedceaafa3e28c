package io.halcyon.backup.series;

import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.series.Series.Member;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds out which backups of a location are complete. It follows a chain as a restore would, and
/// checks the names and sizes of each backup's files once. Not thread-safe.
final class Chains {
  private final Map<String, Member> byPlace = new HashMap<>();
  private final Map<String, Boolean> intact = new HashMap<>();

  Chains(List<Member> members) {
    members.forEach(member -> byPlace.put(member.place(), member));
  }

  /// Returns the full backup at which a restore begins; null if a backup or a file is missing.
  @Nullable Member fullBackupOf(Member member) throws IOException {
    Member link = member;
    while (link != null && isIntact(link)) {
      Manifest.Base base = link.manifest().base();
      if (base == null) {
        return link;
      }
      link = baseOf(link, base);
    }
    return null;
  }

  private @Nullable Member baseOf(Member link, Manifest.Base base) {
    Member earlier = byPlace.get(link.directory().store().at(base.location()).place());
    return earlier != null
            && earlier.manifest().id().equals(base.id())
            && earlier.timestamp() < link.timestamp()
        ? earlier
        : null;
  }

  private boolean isIntact(Member member) throws IOException {
    Boolean known = intact.get(member.place());
    if (known == null) {
      known = member.directory().damage(member.manifest()).isEmpty();
      intact.put(member.place(), known);
    }
    return known;
  }
}
