package io.halcyon.core.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.SeededTest;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class TokenSetTest {
  private static final ShardId ONE = new ShardId(1);
  private static final ShardId TWO = new ShardId(2);
  private static final ShardId THREE = new ShardId(3);

  private static Ring ring() {
    return Ring.initial(new TreeMap<>(Map.of(ONE, 8, TWO, 8)));
  }

  @SeededTest(runs = 50)
  void movedEntriesAreExactlyTheTokensThatChangeHands(RandomGenerator random) {
    Ring before = ring();
    Set<Long> moved = new HashSet<>();
    for (int i = 0; i < before.size(); i++) {
      if (before.shard(i).equals(ONE) && random.nextBoolean()) {
        moved.add(before.token(i));
      }
    }
    Ring after = before.withMoved(moved, THREE, new Epoch(2));
    TokenSet tokens = before.tokensOf(moved);
    for (int i = 0; i < 200; i++) {
      long token = random.nextLong();
      assertThat(tokens.contains(token)).isEqualTo(after.ownerOf(token).equals(THREE));
    }
    assertThat(after.ownsAny(ONE, tokens)).isFalse();
    assertThat(before.ownsAny(ONE, tokens)).isEqualTo(!moved.isEmpty());
    assertThat(before.ownsAny(TWO, tokens)).isFalse();
  }

  @SeededTest(runs = 50)
  void anIntersectionHasWhatBothHave(RandomGenerator random) {
    // Of few tokens, at both ends and around the sign, so that ranges touch and coincide.
    long[] few = {0, 1, 2, Long.MAX_VALUE - 1, Long.MAX_VALUE, Long.MIN_VALUE, -3, -2, -1};
    Supplier<TokenSet> some =
        () -> {
          long[] firsts = Arrays.stream(few).filter(t -> t == 2 || random.nextBoolean()).toArray();
          int[] owners = random.ints(firsts.length, 1, 3).toArray();
          return Ring.of(new Epoch(1), firsts, owners).tokensOf(ONE);
        };
    TokenSet one = some.get();
    TokenSet other = some.get();

    TokenSet both = one.intersection(other);

    for (long token : few) {
      assertThat(both.contains(token)).isEqualTo(one.contains(token) && other.contains(token));
    }
    assertThat(one.intersection(one)).isEqualTo(one);
  }

  @Test
  void tokensBeforeTheFirstEntryBelongToTheLast() {
    Ring late = Ring.of(new Epoch(1), new long[] {100, 200}, new int[] {1, 2});
    TokenSet last = late.tokensOf(Set.of(200L));
    assertThat(last.contains(0)).isTrue();
    assertThat(last.contains(99)).isTrue();
    assertThat(last.contains(100)).isFalse();
    assertThat(last.contains(-1)).isTrue();
    assertThat(late.ownsAny(ONE, last)).isFalse();
    assertThat(late.ownsAny(TWO, last)).isTrue();
    assertThat(late.ownsAny(ONE, TokenSet.of(new long[] {50}, new long[] {150}))).isTrue();
  }

  @Test
  void aFinerRingSaysTheSame() {
    Ring ring = ring();
    Ring finer = ring.splitLike(ring.withShard(THREE, 1));
    assertThat(finer.epoch()).isEqualTo(ring.epoch());
    for (long token = Long.MIN_VALUE; token < Long.MAX_VALUE - (1L << 57); token += 1L << 56) {
      assertThat(finer.ownerOf(token)).isEqualTo(ring.ownerOf(token));
    }
  }

  @Test
  void evenSharesDifferByOneAtMost() {
    Ring uneven = Ring.initial(new TreeMap<>(Map.of(ONE, 20, TWO, 5, THREE, 9)));
    assertThat(uneven.evened().counts().values()).containsExactlyInAnyOrder(11, 11, 12);
  }

  @Test
  void rangesThatOverlapAreRefused() {
    assertThatThrownBy(() -> TokenSet.of(new long[] {0, 5}, new long[] {5, 9}))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
