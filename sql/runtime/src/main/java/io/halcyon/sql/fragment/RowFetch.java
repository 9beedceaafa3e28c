package io.halcyon.sql.fragment;

import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.OutOfLineValues;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Gets the rows that an index names, and passes them to a {@link FragmentRun}. Single use.
///
/// It skips the rows that only the router can read or judge, and returns their keys instead: those
/// with an intent or with out-of-line values, and those of a batch whose predicates fail with an
/// error, which a limit may never reach. In an ordered page it then skips all later rows as well.
final class RowFetch implements LookupRun {
  /// The number of extra rows in the first batch, of which the predicates may drop some.
  private static final int SPARE_ROWS = 8;

  private final FragmentRun run;
  private final RowKeys keys;
  private final boolean ordered;
  private final LocalEntries local;
  // The keys of the rows that have been added to the run's batch.
  private final List<byte[]> batch = new ArrayList<>();
  private int batchRowsMax;
  private boolean mayMeetIntents;
  private boolean hasSkipped;
  private boolean full;

  RowFetch(FragmentRun run, RowKeys keys, boolean ordered, LocalEntries local) {
    this.run = run;
    this.keys = keys;
    this.ordered = ordered;
    this.local = local;
    this.batchRowsMax = Math.clamp((long) run.fragment().enough() + SPARE_ROWS, 1, Batch.ROWS);
  }

  @Override
  public List<KeyRange> scannedRanges() {
    return keys.scannedRanges();
  }

  @Override
  public Result evaluate(BooleanSupplier hasTime) {
    mayMeetIntents = local.hasIntents(run.entries().all());
    KeyRange rest = fetchPage(hasTime);
    finishBatch();
    byte[] output = run.finish();
    return ordered
        ? new Result(new OrderedPage(rest, 0, output).toBytes(), null, run.counts())
        : new Result(output, rest == null ? null : rest.start(), run.counts());
  }

  /// Returns the rest of the range; null if there is none.
  private @Nullable KeyRange fetchPage(BooleanSupplier hasTime) {
    KeyRange whole = keys.rest();
    KeyRange rest = whole;
    while (whole != null && rest != null && !full) {
      boolean mayEnd = !hasTime.getAsBoolean() || keys.entriesRead() >= EXAMINED_MAX;
      List<byte[]> found =
          mayEnd && !rest.hasBoundsOf(whole) ? null : keys.next(batchRowsMax - batch.size());
      if (found == null) {
        break;
      }
      for (int i = 0; i < found.size(); i++) {
        if (full) {
          return keys.restFrom(i);
        }
        fetch(found.get(i));
      }
      rest = keys.rest();
    }
    return rest;
  }

  private void fetch(byte[] key) {
    if ((ordered && hasSkipped)
        || (mayMeetIntents
            && local.hasIntents(new KeyRange(key, Arrays.copyOf(key, key.length + 1), null)))) {
      skip(key);
      return;
    }
    byte[] row = local.get(key);
    if (row == null) {
      keys.onAbsentRow();
    } else if (OutOfLineValues.hasOutOfLineValues(row)) {
      skip(key);
    } else {
      batch.add(key);
      if (!run.add(key, key.length, row, 0, row.length) || batch.size() == batchRowsMax) {
        finishBatch();
        batchRowsMax = Math.min(Batch.ROWS, 2 * batchRowsMax);
      }
    }
  }

  private void skip(byte[] key) {
    if (ordered) {
      // If the batch is skipped too, its keys come first.
      finishBatch();
    }
    hasSkipped = true;
    full |= !run.skip(key);
  }

  private void finishBatch() {
    if (batch.isEmpty()) {
      return;
    }
    try {
      full |= !run.take(run.batch());
    } catch (SqlError e) {
      if (run.fragment().groups() != null || run.fragment().topN() != null) {
        throw e;
      }
      for (byte[] key : batch) {
        var _ = run.skip(key);
      }
      hasSkipped = true;
      full = true;
    }
    batch.clear();
  }
}
