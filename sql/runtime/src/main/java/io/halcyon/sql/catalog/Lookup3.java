package io.halcyon.sql.catalog;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Bob Jenkins' public-domain hash function lookup3 (2006), in the seeded 64-bit variant whose
/// results PostgreSQL shows on little-endian machines. One instance computes one hash.
public final class Lookup3 {
  private static final int BLOCK_BYTES = 12;
  private static final int[] MIX_ROTATIONS = {4, 6, 8, 16, 19, 4};
  private static final int[] FINAL_ROTATIONS = {14, 11, 25, 16, 4, 14, 24};

  private final int[] state = new int[3];

  private Lookup3() {}

  /// Returns the hash. With the seed 0, its lower half is the 32-bit hash.
  public static long hash(byte[] bytes, long seed) {
    Lookup3 hash = new Lookup3();
    Arrays.fill(hash.state, 0x9e3779b9 + bytes.length + 3_923_095);
    if (seed != 0) {
      hash.add((int) (seed >>> 32), (int) seed, 0);
      hash.mix();
    }
    int blocks = bytes.length / BLOCK_BYTES;
    ByteBuffer words =
        ByteBuffer.wrap(Arrays.copyOf(bytes, (blocks + 1) * BLOCK_BYTES))
            .order(ByteOrder.LITTLE_ENDIAN);
    for (int block = 0; block < blocks; block++) {
      hash.add(words.getInt(), words.getInt(), words.getInt());
      hash.mix();
    }
    hash.add(words.getInt(), words.getInt(), words.getInt() << 8);
    return hash.finish();
  }

  private void add(int first, int second, int third) {
    state[0] += first;
    state[1] += second;
    state[2] += third;
  }

  private void mix() {
    for (int round = 0; round < MIX_ROTATIONS.length; round++) {
      int source = state[(round + 2) % 3];
      state[round % 3] =
          (state[round % 3] - source) ^ Integer.rotateLeft(source, MIX_ROTATIONS[round]);
      state[(round + 2) % 3] += state[(round + 1) % 3];
    }
  }

  private long finish() {
    for (int round = 0; round < FINAL_ROTATIONS.length; round++) {
      int source = state[(round + 1) % 3];
      int target = (round + 2) % 3;
      state[target] = (state[target] ^ source) - Integer.rotateLeft(source, FINAL_ROTATIONS[round]);
    }
    return ((long) state[1] << 32) | Integer.toUnsignedLong(state[2]);
  }
}
