package io.halcyon.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.SeededTest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacementGroupsTest {
  private static final ShardId PINNED = new ShardId(1_000);

  private static Ring unpinned(int shards) {
    TreeMap<ShardId, Integer> vnodes = new TreeMap<>();
    IntStream.rangeClosed(1, shards).forEach(id -> vnodes.put(new ShardId(id), 128));
    return Ring.initial(vnodes);
  }

  private static byte[] key(int storage, int value) {
    return ByteBuffer.allocate(15)
        .put(StoredKey.SQL)
        .putInt(storage)
        .putShort((short) 1)
        .putInt(value)
        .putShort((short) 0)
        .putShort((short) 4)
        .array();
  }

  @SeededTest(runs = 20)
  void anUnpinnedHashAmongTheReservedTokensKeepsItsVnode(RandomGenerator random) {
    Ring ring = unpinned(1 + random.nextInt(100));
    for (long hash : List.of(-1L, -63L << 24, -random.nextLong(1, 63L << 24))) {
      long token = PlacementGroups.token(PlacementGroups.UNPINNED, hash);

      assertThat(PlacementGroups.ofToken(hash)).isPositive();
      assertThat(PlacementGroups.ofToken(token)).isZero();
      assertThat(ring.entryOf(token)).isEqualTo(ring.entryOf(hash));
      assertThat(ring.tokensOf(ring.ownerOf(token)).contains(hash))
          .as("for a node of an earlier release")
          .isTrue();
    }
  }

  @Test
  void aPinnedKeyBelongsToItsGroupOrHasNoOwner() {
    for (int group = 1; group <= PlacementGroups.MAX; group++) {
      Ring ring =
          unpinned(2)
              .withGroup(group, Ring.of(new Epoch(2), new long[] {0}, new int[] {PINNED.value()}));
      for (int other = 1; other <= PlacementGroups.MAX; other++) {
        long token = StoredKey.token(key(StoredKey.firstStorageId(other), group));
        assertThat(ring.ownerIdOf(token))
            .isEqualTo(other == group ? PINNED.value() : Ring.NO_OWNER);
        assertThat(ring.ownersOf(PlacementGroups.tokens(other)))
            .containsExactly(ring.ownerIdOf(token));
        assertThat(ring.tokensOf(new ShardId(2)).contains(token)).isFalse();
      }
      assertThat(ring.tokensOf(PINNED)).isEqualTo(PlacementGroups.tokens(group));
      Ring refined = ring.refinedFor(PINNED).orElseThrow();
      assertThat(refined.vnodesOf(PINNED)).hasSize(2);
      assertThat(refined.withoutGroup(group)).isEqualTo(unpinned(2).at(new Epoch(3)));
    }
  }

  @SeededTest(runs = 100)
  void aKeyItsPartAndItsFormWithoutValuesHaveOneToken(RandomGenerator random) {
    byte[] key = key(random.nextInt(1 << 30, Integer.MAX_VALUE), random.nextInt());
    byte[] anchor = StoredKey.withoutValues(key);

    assertThat(StoredKey.token(key))
        .isEqualTo(StoredKey.token(anchor))
        .isEqualTo(StoredKey.partToken(key, Arrays.copyOfRange(key, 7, 11)));
    assertThat(StoredKey.withoutValues(anchor)).isEqualTo(anchor);
    assertThat(Arrays.equals(anchor, key)).isEqualTo(StoredKey.group(key) == 0);
  }

  @Test
  void aTableIsInOneGroupAndARangeAcrossABoundaryIsNot() {
    for (int group = 1; group <= PlacementGroups.MAX + 1; group++) {
      int first = StoredKey.firstStorageId(group);
      for (int storage : List.of(first - 1, first)) {
        byte[] prefix = Arrays.copyOf(key(storage, 0), 5);
        assertThat(StoredKey.groupOfRange(prefix, StoredKey.prefixEnd(prefix)))
            .hasValue(storage == first ? group % 64 : group - 1);
      }
      assertThat(StoredKey.groupOfRange(key(first - 1, 0), key(first, 1))).isEmpty();
    }
    assertThat(StoredKey.groupOfRange(new byte[] {StoredKey.KV}, new byte[] {StoredKey.SQL}))
        .hasValue(0);
    assertThat(StoredKey.groupOfRange(new byte[0], null)).isEmpty();
  }
}
