package io.halcyon.sql.engine;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.fragment.KeySample;
import io.halcyon.sql.fragment.PageCounts;
import io.halcyon.sql.fragment.SampleRequest;
import io.halcyon.sql.storage.ShardScan;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Draws the samples that shards would return: one block of keys from each of equal strata.
final class InMemorySample implements ShardScan {
  private static final int BLOCK_KEYS = 40;

  private final Deque<byte[]> pages = new ArrayDeque<>();

  InMemorySample(
      Map<byte[], byte[]> rows, SampleRequest request, int shards, InMemoryStorage.Counts counts) {
    List<byte[]> all = List.copyOf(rows.keySet());
    SampleRequest own = request.forShare(1.0 / shards);
    Random random = new Random(request.seed());
    for (int i = 0; i < shards; i++) {
      int shard = i;
      List<byte[]> keys =
          Lists.filter(all, key -> Math.floorMod(StoredKey.token(key), shards) == shard);
      int blocks = Math.ceilDiv(keys.size(), BLOCK_KEYS);
      int strata = Math.min(blocks, own.blocks());
      KeySample.Builder sample = new KeySample.Builder(random);
      for (int stratum = 0; stratum < strata; stratum++) {
        int first = stratum * blocks / strata;
        int end = (stratum + 1) * blocks / strata;
        int from = random.nextInt(first, end) * BLOCK_KEYS;
        List<byte[]> block = keys.subList(from, Math.min(keys.size(), from + BLOCK_KEYS));
        counts.rowsEvaluated += block.size();
        int after = from + block.size();
        List<byte[]> following =
            keys.subList(after, Math.min(keys.size(), after + block.size() - 1));
        sample.add(block, following, block.stream().mapToInt(key -> key.length).sum(), end - first);
      }
      pages.add(sample.build(own.keys()).toBytes());
    }
  }

  @Override
  public byte @Nullable [] next() {
    return pages.poll();
  }

  @Override
  public byte @Nullable [] nextLowest() {
    throw new UnsupportedOperationException("a sample has no order");
  }

  @Override
  public byte @Nullable [] truncate() {
    throw new UnsupportedOperationException("a sample has no order");
  }

  @Override
  public void onPage(Consumer<PageCounts> listener) {}

  @Override
  public void close() {}
}
