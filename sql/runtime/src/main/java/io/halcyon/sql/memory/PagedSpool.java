package io.halcyon.sql.memory;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A write-once row buffer with random access by row number. Rows stay in memory while a
/// reservation succeeds. After that they spill to a file, whose pages go through an LRU cache.
/// Owned by the statement's thread.
public final class PagedSpool implements Pages, AutoCloseable {
  /// The size of the page cache. Like a sort's page for each run, it is not reserved.
  private static final long CACHE_BYTES = 2 << 20;

  /// The pages cached regardless of size: the current row's, those of both ends of its frame, and
  /// one more.
  private static final int CACHE_PAGES_MIN = 4;

  private static final int FEW = 4;

  private final List<SqlType> types;
  private final OperatorMemory memory;
  private final Map<Integer, Page> loaded = new LinkedHashMap<>(FEW, 0.75f, true);
  private long loadedBytes;
  // For each page: its first row number, and its end offset in the file.
  private int[] firsts = new int[FEW];
  private long[] ends = new long[FEW];
  private int pages;
  private int size;
  private @Nullable SpillFile file;

  /// @param memory used only by this spool, and closed with it
  public PagedSpool(List<SqlType> types, OperatorMemory memory) {
    this.types = types;
    this.memory = memory;
  }

  /// Returns the row count.
  public int size() {
    return size;
  }

  /// Adds a non-empty batch. Earlier rows may move to other pages.
  ///
  /// @throws SqlError 53100 if the disk is full, 53200 if the rows neither fit in memory nor can
  ///   spill, 54000 if the row count would overflow an `int`
  public void add(Batch rows) {
    if (size > Integer.MAX_VALUE - Batch.ROWS - rows.size()) {
      throw new SqlError(SqlState.PROGRAM_LIMIT_EXCEEDED, "too many rows to be kept together");
    }
    if (file == null && !memory.offer(rows, 0)) {
      if (memory.canSpill(types)) {
        moveToDisk();
      } else {
        memory.keep(rows);
      }
    }
    SpillFile to = file;
    if (to == null) {
      loaded.put(pages, new Page(size, rows));
      append(rows.size(), 0);
    } else {
      to.write(rows, count -> append(count, to.position()));
    }
  }

  private void moveToDisk() {
    List<Page> all = IntStream.range(0, pages).mapToObj(this::page).toList();
    close();
    file = memory.file(types);
    all.forEach(page -> add(page.rows()));
  }

  private void append(int rows, long end) {
    if (pages == firsts.length) {
      firsts = Arrays.copyOf(firsts, 2 * pages);
      ends = Arrays.copyOf(ends, 2 * pages);
    }
    firsts[pages] = size;
    ends[pages++] = end;
    size += rows;
  }

  @Override
  public Page at(int row) {
    int found = Arrays.binarySearch(firsts, 0, pages, Objects.checkIndex(row, size));
    return page(found >= 0 ? found : -found - 2);
  }

  /// Returns a list view that reads the rows on demand.
  public List<@Nullable Object[]> rows() {
    return new AbstractList<@Nullable Object[]>() {
      @Override
      public @Nullable Object[] get(int row) {
        Page page = at(row);
        return page.rows().row(row - page.first());
      }

      @Override
      public int size() {
        return size;
      }
    };
  }

  private Page page(int number) {
    Page page = loaded.get(number);
    if (page == null) {
      SpillFile from = Objects.requireNonNull(file);
      Batch rows = from.read(number == 0 ? 0 : ends[number - 1], ends[number]).next();
      page = new Page(firsts[number], Objects.requireNonNull(rows));
      loaded.put(number, page);
      loadedBytes += SizeEstimator.of(rows);
      Iterator<Page> oldest = loaded.values().iterator();
      while (loadedBytes > CACHE_BYTES && loaded.size() > CACHE_PAGES_MIN) {
        loadedBytes -= SizeEstimator.of(oldest.next().rows());
        oldest.remove();
      }
    }
    return page;
  }

  /// Discards the rows. The spool can be reused afterwards.
  @Override
  public void close() {
    loaded.clear();
    loadedBytes = 0;
    pages = 0;
    size = 0;
    file = null;
    memory.close();
  }
}
