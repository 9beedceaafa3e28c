package io.halcyon.sql.fragment;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// A cluster sample of the keys that one shard has in a range. All keys were equally likely to be
/// drawn.
///
/// Layout: `rows | bytes | rate | clusters | for each, its count and its length-prefixed keys`.
///
/// @param rows the estimated number of keys in the range
/// @param bytes the estimated size of these keys and their values
/// @param rate the probability with which a key was drawn
/// @param clusters each has keys that follow one another at the shard. It may wrap around once to a
///   lower key
public record KeySample(double rows, double bytes, double rate, List<List<byte[]>> clusters) {
  /// Returns the sample at a rate that is not above its own.
  public KeySample thinned(double lower, RandomGenerator random) {
    List<List<byte[]>> kept = new ArrayList<>();
    clusters.forEach(keys -> addLeading(keys, keys.size() * (lower / rate), kept, random));
    return new KeySample(rows, bytes, lower, kept);
  }

  /// Adds the leading keys as a cluster, and rounds their number at random.
  private static void addLeading(
      List<byte[]> keys, double count, List<List<byte[]>> clusters, RandomGenerator random) {
    int rounded = (int) Math.min(keys.size(), count + random.nextDouble());
    if (rounded > 0) {
      clusters.add(keys.subList(0, rounded));
    }
  }

  public byte[] toBytes() {
    ByteSink out = new ByteSink();
    for (double figure : new double[] {rows, bytes, rate}) {
      out.fixed64(Double.doubleToRawLongBits(figure));
    }
    out.unsigned(clusters.size());
    for (List<byte[]> keys : clusters) {
      out.unsigned(keys.size());
      for (byte[] key : keys) {
        out.unsigned(key.length);
        out.bytes(key);
      }
    }
    return out.toBytes();
  }

  /// @throws io.halcyon.sql.error.SqlError if the bytes are corrupt
  public static KeySample of(byte[] encoded) {
    ByteSource in = new ByteSource(encoded);
    double rows = Double.longBitsToDouble(in.fixed64());
    double bytes = Double.longBitsToDouble(in.fixed64());
    double rate = Double.longBitsToDouble(in.fixed64());
    List<List<byte[]>> clusters = new ArrayList<>();
    for (int left = Fragment.count(in); left > 0; left--) {
      List<byte[]> keys = new ArrayList<>();
      for (int more = Fragment.count(in); more > 0; more--) {
        keys.add(in.slice(Fragment.count(in)).rest());
      }
      clusters.add(keys);
    }
    return new KeySample(rows, bytes, rate, clusters);
  }

  /// Turns blocks of keys that were drawn with unequal probabilities into a sample. Not
  /// thread-safe.
  public static final class Builder {
    private static final int BLOCK_KEYS_MAX = 64;
    private static final int BLOCK_BYTES_MAX = 4 << 10;

    /// Half of the maximum size of an operation.
    private static final int OUTPUT_BYTES_MAX = 2 << 20;

    /// The rate is lowered until the blocks have this share of the keys that it asks of them.
    private static final double SUPPLIED_SHARE_MIN = 0.98;

    private static final double RATE_STEP = 0.9;

    /// @param rows the number of keys that the block represents
    private record Block(List<byte[]> keys, double rows) {}

    private final RandomGenerator random;
    private final List<Block> blocks = new ArrayList<>();
    private double rows;
    private double bytes;
    private double keyBytes;

    public Builder(RandomGenerator random) {
      this.random = random;
    }

    /// @param keys all keys of a short range, ascending; at least one
    /// @param following some keys directly after the range
    /// @param size of the range's keys and their values
    /// @param weight the inverse of the probability with which the range was drawn
    public void add(List<byte[]> keys, List<byte[]> following, double size, double weight) {
      // Blocks tend to begin where a key column changes. Their first keys are therefore not
      // typical, and a cluster that stayed within its block would never show such a change.
      int first = random.nextInt(keys.size());
      List<byte[]> order = new ArrayList<>(keys.subList(first, keys.size()));
      order.addAll(following);
      order.addAll(keys.subList(0, first));
      List<byte[]> kept = new ArrayList<>();
      int keptBytes = 0;
      while (kept.size() < Math.min(keys.size(), BLOCK_KEYS_MAX) && keptBytes < BLOCK_BYTES_MAX) {
        kept.add(order.get(kept.size()));
        keptBytes += kept.getLast().length;
      }
      Block block = new Block(kept, weight * keys.size());
      blocks.add(block);
      rows += block.rows;
      bytes += weight * size;
      keyBytes += block.rows * keptBytes / kept.size();
    }

    public int blocks() {
      return blocks.size();
    }

    public KeySample build(int keysMax) {
      double rate =
          blocks.isEmpty() ? 1 : Math.min(1, Math.min(keysMax / rows, OUTPUT_BYTES_MAX / keyBytes));
      while (supplied(rate) < SUPPLIED_SHARE_MIN * rate * rows) {
        rate *= RATE_STEP;
      }
      List<List<byte[]>> clusters = new ArrayList<>();
      for (Block block : blocks) {
        addLeading(block.keys, rate * block.rows, clusters, random);
      }
      return new KeySample(rows, bytes, rate, clusters);
    }

    private double supplied(double rate) {
      return blocks.stream()
          .mapToDouble(block -> Math.min(block.keys.size(), rate * block.rows))
          .sum();
    }
  }
}
