package io.halcyon.sql.fragment;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges posting lists at their shard. Not thread-safe.
///
/// A search for many required terms reads only a {@link TermSelection}. That may suit just the rows
/// that were sampled, so it is made again whenever the search's cost has doubled.
final class TermRowKeys implements RowKeys {
  /// What it costs to get and recheck a row, relative to reading an entry.
  private static final double ROW_COST = 8;

  /// The first selection serves until the search has cost this many times as much as its samples.
  private static final int SAMPLES_PER_SELECTION = 4;

  private final EntryLayout index;
  private final Lookup.Terms search;
  private final KeyRange within;
  private final LocalEntries local;
  private PostingMerge merge;
  private double nextSelectionCost;
  private long rowsFound;
  private List<byte[]> found = List.of();
  private long entriesRead;
  private boolean blocked;

  TermRowKeys(EntryLayout index, Lookup.Terms search, KeyRange within, LocalEntries local) {
    this.merge = new PostingMerge(index, search, within, ROW_COST);
    this.index = index;
    this.search = search;
    this.within = within;
    boolean selects = search.needed() > 2 && search.needed() == search.terms().size();
    this.nextSelectionCost = selects ? 0 : Double.POSITIVE_INFINITY;
    this.local = local;
  }

  @Override
  public List<KeyRange> scannedRanges() {
    return merge.unreadLists();
  }

  @Override
  public @Nullable List<byte[]> next(int count) {
    if (merge.needsRefill()) {
      if (blocked) {
        return null;
      }
      KeyRange rest = merge.rest();
      if (rest != null && cost() >= nextSelectionCost) {
        merge = selected(rest);
        nextSelectionCost =
            Math.max(2 * cost(), SAMPLES_PER_SELECTION * search.needed() * PostingMerge.FIRST_PAGE);
      }
      entriesRead += merge.refill(this::read);
    }
    found = merge.next(count);
    rowsFound += found.size();
    return found;
  }

  private double cost() {
    return entriesRead + rowsFound * ROW_COST;
  }

  /// Returns a merge of the lists that are worth reading from the start of a range.
  private PostingMerge selected(KeyRange rest) {
    PostingMerge all = new PostingMerge(index, search, rest, ROW_COST);
    List<TermSelection.Sample> samples = new ArrayList<>();
    for (long term : search.terms()) {
      LocalEntries.Page page = local.scan(all.listOf(term), false, PostingMerge.FIRST_PAGE, true);
      if (page == null || (page.keys().isEmpty() && page.rest() != null)) {
        return all;
      }
      entriesRead += page.keys().size();
      samples.add(
          new TermSelection.Sample(term, Lists.map(page.keys(), all::row), page.rest() == null));
    }
    List<Long> terms = TermSelection.of(samples, ROW_COST);
    return new PostingMerge(
        index, new Lookup.Terms(search.index(), terms, terms.size()), rest, ROW_COST);
  }

  private List<LocalEntries.Page> read(List<KeyRange> lists, int each) {
    List<LocalEntries.Page> pages = new ArrayList<>(lists.size());
    for (KeyRange list : lists) {
      LocalEntries.Page page = local.scan(list, false, each, true);
      blocked |= page == null;
      pages.add(page == null ? new LocalEntries.Page(List.of(), List.of(), list) : page);
    }
    return pages;
  }

  @Override
  public @Nullable KeyRange rest() {
    return merge.rest();
  }

  @Override
  public KeyRange restFrom(int key) {
    return within.between(found.get(key), within.toBefore());
  }

  @Override
  public long entriesRead() {
    return entriesRead;
  }

  @Override
  public void onAbsentRow() {}
}
