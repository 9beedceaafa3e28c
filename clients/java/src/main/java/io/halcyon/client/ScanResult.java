package io.halcyon.client;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// The entries of a scan. An iterator fetches them page by page, and prefetches one page. All its
/// pages use the snapshot of the first.
///
/// Each iterator runs a separate scan, in a new snapshot unless the scan specifies one. The server
/// keeps no cursor, so the caller may abandon an iterator at any point. An iterator's methods block
/// and may throw `HalcyonException`. Iterators are not thread-safe.
public final class ScanResult implements Iterable<Entry> {
  private final AsyncClient client;
  private final Scan scan;

  ScanResult(AsyncClient client, Scan scan) {
    this.client = client;
    this.scan = scan;
  }

  @Override
  public Iterator<Entry> iterator() {
    return new PagedIterator();
  }

  /// Returns the entries as a sequential stream.
  public Stream<Entry> stream() {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(
            iterator(), Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.DISTINCT),
        false);
  }

  /// Fetches all entries into memory.
  public List<Entry> toList() {
    return stream().toList();
  }

  private final class PagedIterator implements Iterator<Entry> {
    private Iterator<Entry> page = List.<Entry>of().iterator();
    private @Nullable CompletableFuture<ScanPage> nextPage = fetch(new byte[0], scan.limit());
    private long left = scan.limit();

    @Override
    public boolean hasNext() {
      while (left > 0 && !page.hasNext() && nextPage != null) {
        ScanPage arrived = client.awaitRead(nextPage);
        page = arrived.entries().iterator();
        long after = left - arrived.entries().size();
        nextPage = arrived.isLast() || after <= 0 ? null : fetch(arrived.nextPageToken(), after);
      }
      return left > 0 && page.hasNext();
    }

    @Override
    public Entry next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      left--;
      return page.next();
    }

    private CompletableFuture<ScanPage> fetch(byte[] token, long most) {
      return client.scanPage(scan.pageSize((int) Math.min(scan.pageSize(), most)), token);
    }
  }
}
