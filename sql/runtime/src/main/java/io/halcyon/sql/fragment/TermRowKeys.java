package io.halcyon.sql.fragment;

import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges posting lists at their shard. Not thread-safe.
final class TermRowKeys implements RowKeys {
  /// What it costs to get and recheck a row, relative to reading an entry.
  private static final double ROW_COST = 8;

  private final PostingMerge merge;
  private final KeyRange within;
  private final LocalEntries local;
  private List<byte[]> found = List.of();
  private long entriesRead;
  private boolean blocked;

  TermRowKeys(EntryLayout index, Lookup.Terms search, KeyRange within, LocalEntries local) {
    this.merge = new PostingMerge(index, search, within, ROW_COST);
    this.within = within;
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
      entriesRead += merge.refill(this::read);
    }
    found = merge.next(count);
    return found;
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
