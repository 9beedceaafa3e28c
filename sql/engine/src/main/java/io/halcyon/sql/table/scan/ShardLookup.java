package io.halcyon.sql.table.scan;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.fragment.Lookup;
import io.halcyon.sql.fragment.OrderedPage;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.ShardScan;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Sends fragments with a {@link Lookup} to the shards.
///
/// Which keys a shard will read is not known beforehand, so whole indexes are marked as read. Only
/// a transaction that writes nothing may do that, because it validates no reads.
///
/// @param lookedUp the indexes that the shards read besides the range of a request
record ShardLookup(ScanAccess transaction, Lookup.Source source, List<KeyRange> lookedUp) {
  /// Returns whether all keys of a range have one token, which no split divides.
  static boolean isOnOneShard(KeyRange range) {
    return range.part() != null
        || StoredKey.colocationGroup(range.start()) != ColocationGroups.NONE;
  }

  /// Returns whether the shards can evaluate a range now.
  boolean canRead(KeyRange range) {
    return transaction.writeCount() == 0
        && withLookedUp(range).stream().allMatch(transaction::canScanAtShards);
  }

  private List<KeyRange> withLookedUp(KeyRange range) {
    return Stream.concat(Stream.of(range), lookedUp.stream()).toList();
  }

  ShardScan start(Fragment fragment, KeyRange range, Lookup.Order order, ScanCounter counter) {
    ShardScan scan =
        transaction.scanAtShards(
            withLookedUp(range), fragment.with(new Lookup(source, order)).toBytes(), List.of());
    scan.onPage(counter::evaluated);
    return scan;
  }

  /// Reads the first page of a range that {@linkplain #isOnOneShard is on one shard}.
  OrderedPage firstPage(Fragment fragment, KeyRange range, boolean reverse, ScanCounter counter) {
    Lookup.Order order = reverse ? Lookup.Order.DESCENDING : Lookup.Order.ASCENDING;
    try (ShardScan scan = start(fragment, range, order, counter)) {
      return OrderedPage.of(Objects.requireNonNull(scan.next()), range);
    }
  }
}
