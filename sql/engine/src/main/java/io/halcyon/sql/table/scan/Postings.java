package io.halcyon.sql.table.scan;

import io.halcyon.sql.access.AccessCosts;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.fragment.LocalEntries;
import io.halcyon.sql.fragment.Lookup;
import io.halcyon.sql.fragment.PostingMerge;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageReads.RangePart;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs a {@link PostingMerge} on the router: one request to every shard fetches a page of each
/// list. Owned by one thread.
final class Postings {
  private final StorageReads transaction;
  private final PostingMerge merge;
  private final KeyRange within;
  private final double costLimit;
  private Predicate<KeyRange> delegates = _ -> false;
  private boolean takesAll;
  private @Nullable KeyRange delegated;
  private double spent;
  private long entriesRead;
  private boolean hasReturned;
  private boolean finished;

  /// @param within the range of primary keys to search
  /// @param costLimit the cost after which the search falls back to scanning all remaining rows
  Postings(
      StorageReads transaction,
      EntryLayout index,
      Lookup.Terms search,
      KeyRange within,
      double costLimit) {
    this.transaction = transaction;
    this.merge = new PostingMerge(index, search, within, AccessCosts.entry(false));
    this.within = within;
    this.costLimit = costLimit;
  }

  /// Makes the search end early if the first page of each list does not bound its matches.
  ///
  /// @param atShards whether the shards can search a range of rows
  /// @param all whether the consumer is expected to take all rows, so that the shards may as well
  ///   find the first ones again
  void delegateIfLong(Predicate<KeyRange> atShards, boolean all) {
    delegates = atShards;
    takesAll = all;
  }

  /// Returns and clears the range that the search has left to the shards; null if there is none.
  @Nullable KeyRange takeDelegated() {
    KeyRange range = delegated;
    delegated = null;
    return range;
  }

  /// Returns the next primary keys in order, as points. After a fallback, returns one range of all
  /// remaining rows. Returns an empty list at the end.
  List<KeyRange> next(int count) {
    while (!finished) {
      List<byte[]> found = merge.next(count);
      KeyRange rest = takesAll && !hasReturned ? within : found.isEmpty() ? merge.rest() : null;
      if (entriesRead >= PostingMerge.FIRST_PAGE
          && rest != null
          && merge.mayMatchUnreadRows()
          && delegates.test(rest)) {
        finished = true;
        delegated = rest;
      } else if (!found.isEmpty()) {
        hasReturned = true;
        spent += found.size() * AccessCosts.entry(false);
        return KeyRange.points(found);
      } else {
        KeyRange unmerged = merge.rest();
        finished = unmerged == null || spent > costLimit;
        if (unmerged != null && finished) {
          return List.of(unmerged);
        } else if (!finished) {
          int read = merge.refill(this::read);
          entriesRead += read;
          spent += read;
        }
      }
    }
    return List.of();
  }

  private List<LocalEntries.Page> read(List<KeyRange> lists, int each) {
    List<RangePart> parts =
        transaction.scanAll(new RangesRequest(lists, each * lists.size(), each, false));
    List<LocalEntries.Page> pages = new ArrayList<>(lists.size());
    for (int i = 0; i < lists.size(); i++) {
      RangePart part = parts.get(i);
      KeyRange rest =
          part.keys().size() < each
              ? part.rest()
              : lists.get(i).behind(part.keys().getLast(), false);
      pages.add(new LocalEntries.Page(part.keys(), part.values(), rest));
    }
    return pages;
  }
}
