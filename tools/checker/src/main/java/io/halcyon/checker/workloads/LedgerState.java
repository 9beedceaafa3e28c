package io.halcyon.checker.workloads;

import io.halcyon.checker.transactions.Elements;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A snapshot of four tables whose contents follow from the number of committed transactions.
/// Transaction `n` sets the head to `n`, appends `n` to the journal, overwrites the cell `n mod
/// WIDTH` with `n`, and replaces the row `n - WIDTH` of the window by a row `n`.
///
/// @param entries the rows of the journal, which has no key and so keeps duplicates
/// @param distinct the different numbers in the journal
/// @param last the greatest number in the journal; 0 if it is empty
/// @param cells in ascending order
/// @param window in ascending order
public record LedgerState(
    long head, long entries, long distinct, long last, List<Long> cells, List<Long> window) {
  public static final int WIDTH = 8;
  private static final int HEADER = 5;

  public LedgerState {
    cells = List.copyOf(cells);
    window = List.copyOf(window);
  }

  /// Returns the state after a number of transactions.
  public static LedgerState after(long n) {
    List<Long> recent = LongStream.rangeClosed(Math.max(1, n - WIDTH + 1), n).boxed().toList();
    return new LedgerState(n, n, n, n, recent, recent);
  }

  Elements encode() {
    return Elements.of(
        Stream.of(List.of(head, entries, distinct, last, (long) cells.size()), cells, window)
            .flatMap(List::stream)
            .mapToLong(Long::longValue)
            .toArray());
  }

  static LedgerState decode(Elements elements) {
    List<Long> all = IntStream.range(0, elements.size()).mapToObj(elements::get).toList();
    if (all.size() < HEADER || all.get(4) < 0 || all.get(4) > all.size() - HEADER) {
      throw new IllegalArgumentException("not a state of the ledger: " + elements);
    }
    int cellsEnd = HEADER + all.get(4).intValue();
    return new LedgerState(
        all.get(0),
        all.get(1),
        all.get(2),
        all.get(3),
        all.subList(HEADER, cellsEnd),
        all.subList(cellsEnd, all.size()));
  }
}
