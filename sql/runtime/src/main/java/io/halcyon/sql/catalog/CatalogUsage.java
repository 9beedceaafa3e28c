package io.halcyon.sql.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The estimated memory of one catalog version, by holder. A database holds its own descriptor, its
/// objects and all grants on them. A role or tablespace holds its descriptor. Immutable.
public final class CatalogUsage {
  static final CatalogUsage EMPTY = new CatalogUsage(IdMap.empty(), 0);

  private static final int SET_BYTES = 48;
  private static final int ACL_ENTRY_BYTES = 40;

  private record Held(long bytes, long decodedBytes) {
    static final Held NOTHING = new Held(0, 0);
  }

  private final IdMap<Held> byHolder;
  private final long total;

  private CatalogUsage(IdMap<Held> byHolder, long total) {
    this.byHolder = byHolder;
    this.total = total;
  }

  public long totalBytes() {
    return total;
  }

  /// @param holder the id of a database, role or tablespace
  public long bytesOf(int holder) {
    return heldBy(holder).bytes;
  }

  /// Returns what the tables of a database take while all of them are decoded.
  public long decodedBytesOf(int database) {
    return heldBy(database).decodedBytes;
  }

  private Held heldBy(int holder) {
    return Objects.requireNonNullElse(byHolder.find(holder), Held.NOTHING);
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
        .max(Comparator.comparingLong(each -> each.getValue().bytes))
        .orElseThrow()
        .getKey();
  }

  /// @param bytes those of the object with the grants on it
  CatalogUsage plus(CatalogEntry entry, long bytes) {
    return plus(entry, bytes, entry.decodedBytes);
  }

  CatalogUsage minus(CatalogEntry entry, long bytes) {
    return plus(entry, -bytes, -entry.decodedBytes);
  }

  private CatalogUsage plus(CatalogEntry entry, long bytes, long decodedBytes) {
    int holder = entry.database == CatalogSnapshot.CLUSTER ? entry.id : entry.database;
    Held old = heldBy(holder);
    Held sum = new Held(old.bytes + bytes, old.decodedBytes + decodedBytes);
    return new CatalogUsage(byHolder.with(holder, sum.bytes == 0 ? null : sum), total + bytes);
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
