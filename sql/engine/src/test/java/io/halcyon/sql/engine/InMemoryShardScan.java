package io.halcyon.sql.engine;

import static io.halcyon.sql.engine.InMemoryStorage.PAGE;

import io.halcyon.sql.encoding.EntryColumns;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.fragment.FragmentRun;
import io.halcyon.sql.fragment.LocalEntries;
import io.halcyon.sql.fragment.LookupRun;
import io.halcyon.sql.fragment.MultiRangeFragment;
import io.halcyon.sql.fragment.PageCounts;
import io.halcyon.sql.storage.ShardScan;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Evaluates a plan fragment over an {@link InMemoryStorage}, as the shards would.
final class InMemoryShardScan implements ShardScan {
  private final InMemoryStorage storage;
  private final byte[] fragment;
  private final NavigableMap<byte[], byte[]> left = new TreeMap<>(Arrays::compareUnsigned);
  private final LocalEntries local;
  private final int batches;
  // The unread range of a fragment with a lookup.
  private @Nullable KeyRange lookups;
  private Consumer<PageCounts> onPage = _ -> {};

  InMemoryShardScan(
      InMemoryStorage storage, NavigableMap<byte[], byte[]> rows, MultiRangeFragment request) {
    this.storage = storage;
    this.fragment = request.fragment();
    this.local = new InMemoryEntries(storage, rows);
    this.lookups = Fragment.of(fragment).lookup() == null ? null : request.ranges().getFirst();
    // Joins keep state from batch to batch.
    this.batches = Fragment.of(fragment).joins().isEmpty() ? 1 : 20;
    if (lookups == null) {
      request.ranges().forEach(range -> left.putAll(rows.subMap(range.start(), range.toBefore())));
    }
  }

  @Override
  public void onPage(Consumer<PageCounts> listener) {
    onPage = listener;
  }

  @Override
  public byte @Nullable [] next() {
    storage.asked();
    if (lookups != null) {
      return lookUp(lookups);
    }
    if (left.isEmpty()) {
      return null;
    }
    FragmentRun run = FragmentRun.of(fragment, local, () -> {});
    FragmentRun other = FragmentRun.of(fragment, local, () -> {});
    // Use small pages, so that groups are split across pages.
    boolean more = true;
    for (int rows = 0; more && rows < batches * 10 * PAGE && !left.isEmpty(); rows++) {
      var entry = left.pollFirstEntry();
      storage.counts().rowsEvaluated++;
      byte[] key = entry.getKey();
      boolean longer = run.add(key, key.length, entry.getValue(), 0, entry.getValue().length);
      if (!longer || (rows + 1) % (10 * PAGE) == 0 || left.isEmpty()) {
        EntryColumns batch = run.batch();
        // Simulates a shard's scan cache: another run uses the batch first and must not
        // modify it.
        var _ = other.take(batch);
        more = run.take(batch);
      }
    }
    byte[] page = run.finish();
    onPage.accept(run.counts());
    storage.evaluatedPages.add(page.length);
    return page;
  }

  private byte[] lookUp(KeyRange range) {
    LookupRun run =
        Objects.requireNonNull(
            LookupRun.of(FragmentRun.of(fragment, local, () -> {}), range, local));
    // Pages end after a few steps, as they do when their time is over.
    int[] steps = {0};
    LookupRun.Result page = run.evaluate(() -> steps[0]++ < 20);
    lookups = page.resume() == null ? null : range.between(page.resume(), range.toBefore());
    storage.counts().lookups++;
    onPage.accept(page.counts());
    storage.evaluatedPages.add(page.output().length);
    return page.output();
  }

  @Override
  public byte @Nullable [] nextLowest() {
    return next();
  }

  @Override
  public byte @Nullable [] truncate() {
    byte[] end = left.keySet().stream().skip(10 * PAGE).findFirst().orElse(null);
    if (end != null) {
      left.tailMap(end).clear();
    }
    return end;
  }

  @Override
  public void close() {
    left.clear();
  }
}
