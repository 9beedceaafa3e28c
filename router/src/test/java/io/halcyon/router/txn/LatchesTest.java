package io.halcyon.router.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LatchesTest {
  private final Latches latches = new Latches();
  private final List<User> holding = new ArrayList<>();
  private final List<User> waiting = new ArrayList<>();

  private final class User {
    private final List<Key> keys;
    private final Latches.Claim claim;

    User(Stream<String> names) {
      keys = names.map(Key::of).toList();
      TxnRef txn = new TxnRef(new TxnId(new RequestId(1, 1, 1), 1, 0), keys.getFirst());
      claim = new Latches.Claim(txn, keys, this::granted);
    }

    private void granted() {
      assertThat(waiting.remove(this)).as("is granted once").isTrue();
      holding.forEach(other -> assertThat(other.keys).doesNotContainAnyElementsOf(keys));
      holding.add(this);
    }

    User asks() {
      waiting.add(this);
      if (latches.acquire(claim)) {
        granted();
      }
      return this;
    }

    void leaves() {
      holding.remove(this);
      waiting.remove(this);
      latches.release(claim);
    }
  }

  private User ask(String... keys) {
    return new User(Stream.of(keys)).asks();
  }

  @Test
  void whoWantsTwoKeysIsNotStarvedByThoseWhoTakeTurnsAtThem() {
    User last = ask("a");
    User both = ask("a", "b");

    for (int turn = 0; turn <= Latches.OVERTAKEN_MAX && waiting.contains(both); turn++) {
      User next = ask(turn % 2 == 0 ? "b" : "a");
      last.leaves();
      last = next;
    }

    assertThat(holding).containsExactly(both);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void noKeyIsHeldTwiceAndNobodyIsLeftWaiting(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int step = 0; step < 2_000; step++) {
      List<User> from = random.nextInt(8) == 0 ? waiting : holding;
      if (random.nextInt(40) >= waiting.size()) {
        new User(random.ints(random.nextInt(1, 4), 0, 8).distinct().mapToObj("k%d"::formatted))
            .asks();
      } else if (!from.isEmpty()) {
        from.get(random.nextInt(from.size())).leaves();
      }
      assertThat(holding.isEmpty() && !waiting.isEmpty()).as("all wait").isFalse();
    }
    while (!holding.isEmpty()) {
      holding.getFirst().leaves();
    }

    assertThat(waiting).isEmpty();
    assertThat(latches.inUse()).isFalse();
  }
}
