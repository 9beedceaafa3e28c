package io.halcyon.node.replica.read;

import io.halcyon.core.runtime.Lists;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.read.KeyBlock;
import io.halcyon.sql.fragment.KeySample;
import io.halcyon.sql.fragment.SampleRequest;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Draws a shard's {@link KeySample} of a range from the newest versions in its store. Blocks.
/// Single use.
final class ShardSampler {
  /// If most blocks have only deleted keys, the sample is drawn again with up to this many times as
  /// many.
  private static final int GROWTH_MAX = 8;

  private final ShardStore store;
  private final Predicate<byte[]> owns;
  private final RandomGenerator random;
  private final Runnable going;
  private long blocksRead;
  private long keysRead;

  /// @param going called for each block; throws to end the sample
  ShardSampler(ShardStore store, Predicate<byte[]> owns, RandomGenerator random, Runnable going) {
    this.store = store;
    this.owns = owns;
    this.random = random;
    this.going = going;
  }

  KeySample sample(byte[] start, byte[] end, SampleRequest request) {
    KeySample.Builder sample = draw(start, end, request.blocks());
    boolean partial = 2 * blocksRead > request.blocks();
    if (partial && 2L * sample.blocks() < blocksRead) {
      int growth = (int) Math.min(GROWTH_MAX, blocksRead / Math.max(1, sample.blocks()));
      sample = draw(start, end, growth * request.blocks());
    }
    return sample.build(request.keys());
  }

  private KeySample.Builder draw(byte[] start, byte[] end, int blocks) {
    KeySample.Builder sample = new KeySample.Builder(random);
    store.sampleBlocks(start, end, blocks, random, block -> add(block, sample));
    return sample;
  }

  private void add(KeyBlock block, KeySample.Builder sample) {
    going.run();
    blocksRead++;
    keysRead += block.keys().size() + block.following().size();
    List<byte[]> owned = Lists.filter(block.keys(), owns);
    if (!owned.isEmpty()) {
      sample.add(
          owned,
          Lists.filter(block.following(), owns),
          (double) block.bytes() * owned.size() / block.keys().size(),
          block.weight());
    }
  }

  long keysRead() {
    return keysRead;
  }
}
