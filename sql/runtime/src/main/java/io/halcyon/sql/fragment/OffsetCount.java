package io.halcyon.sql.fragment;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.EntryColumns;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Counts off the leading entries of a range that satisfy a fragment's predicates, for a {@link
/// Lookup.Offset}. It may count fewer than it is asked for, but never more. Single use.
final class OffsetCount implements LookupRun {
  private final FragmentRun run;
  private final KeyRange range;
  private final boolean reverse;
  private final LocalEntries local;
  private final boolean filters;

  /// Entries that have been decoded, with the part of the range that follows them.
  private record Step(List<EntryColumns> batches, @Nullable KeyRange rest) {}

  OffsetCount(FragmentRun run, KeyRange range, boolean reverse, LocalEntries local) {
    this.run = run;
    this.range = range;
    this.reverse = reverse;
    this.local = local;
    this.filters = !run.fragment().conditions().isEmpty();
  }

  @Override
  public List<KeyRange> scannedRanges() {
    return List.of(range);
  }

  @Override
  public Result evaluate(BooleanSupplier hasTime) {
    long wanted = run.fragment().enough();
    // Only a batch without predicates ends at the exact row.
    int leftMin = filters ? Batch.ROWS : 1;
    long counted = 0;
    KeyRange rest = range;
    while (rest != null && wanted - counted >= leftMin && hasTime.getAsBoolean()) {
      Step step = reverse ? backwards(rest, wanted - counted) : forwards(rest);
      // The predicates have not seen a row with out-of-line values.
      if (step == null
          || (filters && Lists.any(step.batches, batch -> !batch.skippedKeys().isEmpty()))) {
        break;
      }
      for (EntryColumns batch : step.batches) {
        counted += run.discard(batch);
      }
      rest = step.rest;
    }
    return new Result(new OrderedPage(rest, counted, new byte[0]).toBytes(), null, run.counts());
  }

  /// Reads through the scan cache. Returns null if an intent blocks the read.
  private @Nullable Step forwards(KeyRange rest) {
    List<EntryColumns> batches = new ArrayList<>(1);
    byte[] next = local.read(rest.start(), rest.toBefore(), run, batches::add);
    KeyRange after = rest.between(next, rest.toBefore());
    return Arrays.equals(next, rest.start())
        ? null
        : new Step(batches, after.isEmpty() ? null : after);
  }

  private @Nullable Step backwards(KeyRange rest, long left) {
    LocalEntries.Page page = local.scan(rest, true, Math.clamp(left, 1, Batch.ROWS), !filters);
    if (page == null) {
      return null;
    }
    List<EntryColumns> batches = new ArrayList<>(1);
    int count = page.keys().size();
    for (int i = 0; i < count; i++) {
      byte[] key = page.keys().get(i);
      byte[] value = page.values().get(i);
      if (!run.add(key, key.length, value, 0, value.length) || i == count - 1) {
        batches.add(run.batch());
      }
    }
    return new Step(batches, page.rest());
  }
}
