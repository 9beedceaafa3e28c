package io.halcyon.sql.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The estimated memory of one catalog version, by holder. A database holds its own descriptor, its
/// objects and all grants on them. A role or tablespace holds its descriptor. Immutable.
public final class CatalogUsage {
  static final CatalogUsage EMPTY = new CatalogUsage(IdMap.empty(), 0);

  private static final int SET_BYTES = 48;
  private static final int ACL_ENTRY_BYTES = 40;

  private final IdMap<Long> byHolder;
  private final long total;

  private CatalogUsage(IdMap<Long> byHolder, long total) {
    this.byHolder = byHolder;
    this.total = total;
  }

  public long totalBytes() {
    return total;
  }

  /// @param holder the id of a database, role or tablespace
  public long bytesOf(int holder) {
    return Objects.requireNonNullElse(byHolder.find(holder), 0L);
  }

  /// Returns the holders that have more than in an earlier version.
  public List<Integer> grownSince(CatalogUsage earlier) {
    List<Integer> grown = new ArrayList<>(byHolder.diff(earlier.byHolder));
    grown.removeIf(holder -> bytesOf(holder) <= earlier.bytesOf(holder));
    return grown;
  }

  /// Returns the holder that has the most. Visits all.
  public int largestHolder() {
    return byHolder.entrySet().stream()
        .max(Comparator.comparingLong(Map.Entry::getValue))
        .orElseThrow()
        .getKey();
  }

  CatalogUsage plus(CatalogEntry entry, long bytes) {
    int holder = entry.database == CatalogSnapshot.CLUSTER ? entry.id : entry.database;
    long sum = bytesOf(holder) + bytes;
    return new CatalogUsage(byHolder.with(holder, sum == 0 ? null : sum), total + bytes);
  }

  /// Returns the bytes of a grant; null if it is empty.
  static @Nullable Integer bytesOf(Grant grant) {
    int bytes =
        (grant.owns() ? LongTrie.ENTRY_BYTES : 0)
            + (grant.privileges().isEmpty() ? 0 : LongTrie.ENTRY_BYTES + SET_BYTES)
            + (grant.forgone().isEmpty() ? 0 : LongTrie.ENTRY_BYTES + SET_BYTES)
            + (grant.entries().isEmpty() ? 0 : LongTrie.ENTRY_BYTES + SET_BYTES)
            + ACL_ENTRY_BYTES * grant.entries().size();
    return bytes == 0 ? null : bytes + LongTrie.ENTRY_BYTES;
  }
}
