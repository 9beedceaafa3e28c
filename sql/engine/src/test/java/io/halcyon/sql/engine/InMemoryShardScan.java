package io.halcyon.sql.engine;

import static io.halcyon.sql.engine.InMemoryStorage.PAGE;

import io.halcyon.sql.encoding.EntryColumns;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.fragment.FragmentRun;
import io.halcyon.sql.fragment.LocalEntries;
import io.halcyon.sql.fragment.MultiRangeFragment;
import io.halcyon.sql.fragment.PageCounts;
import io.halcyon.sql.storage.ShardScan;
import java.util.Arrays;
import java.util.NavigableMap;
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
  private Consumer<PageCounts> onPage = _ -> {};

  InMemoryShardScan(
      InMemoryStorage storage, NavigableMap<byte[], byte[]> rows, MultiRangeFragment request) {
    this.storage = storage;
    this.fragment = request.fragment();
    this.local = local(rows);
    // Joins keep state from batch to batch.
    this.batches = Fragment.of(fragment).joins().isEmpty() ? 1 : 20;
    request.ranges().forEach(range -> left.putAll(rows.subMap(range.start(), range.toBefore())));
  }

  private static LocalEntries local(NavigableMap<byte[], byte[]> snapshot) {
    return (start, end, decoder, taker) -> {
      int rows = 0;
      boolean longer = true;
      byte[] next = end;
      for (var entry : snapshot.subMap(start, end).entrySet()) {
        byte[] key = entry.getKey();
        if (!longer || rows++ == 9 * PAGE) {
          next = key;
          break;
        }
        longer = decoder.add(key, key.length, entry.getValue(), 0, entry.getValue().length);
      }
      if (rows > 0) {
        taker.accept(decoder.batch());
      }
      return next;
    };
  }

  @Override
  public void onPage(Consumer<PageCounts> listener) {
    onPage = listener;
  }

  @Override
  public byte @Nullable [] next() {
    storage.asked();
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
