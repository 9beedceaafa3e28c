package io.halcyon.txn.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class LockTableTest {
  private static final Key KEY = Key.of("k");
  private static final long NEVER = Long.MAX_VALUE;
  private final LockTable locks = new LockTable(1_000);

  private static TxnRef txn(int number) {
    return new TxnRef(new TxnId(new RequestId(number, 0, number), 1, 0), Key.of("anchor"));
  }

  private boolean has(int owner, LockMode mode) {
    return locks.acquire(txn(owner), KEY, mode, true, 0, NEVER).isEmpty();
  }

  @Test
  void anExclusiveLockKeepsOthersWaitingAndSaysForWhom() {
    assertThat(has(1, LockMode.EXCLUSIVE)).isTrue();

    List<Blocker> blockers = locks.acquire(txn(2), KEY, LockMode.SHARED, true, 30, NEVER);

    assertThat(blockers)
        .singleElement()
        .satisfies(blocker -> {
          assertThat(blocker.txn()).isEqualTo(txn(1));
          assertThat(blocker.forMillis()).isEqualTo(30);
          assertThat(blocker.explain()).contains("holds a write lock", "txn abort");
        });
  }

  @Test
  void sharedLocksGoTogether() {
    assertThat(has(1, LockMode.SHARED)).isTrue();
    assertThat(has(2, LockMode.SHARED)).isTrue();
    assertThat(has(3, LockMode.EXCLUSIVE)).isFalse();
  }

  @Test
  void aStreamOfSharedLocksDoesNotStarveAnExclusiveOne() {
    has(1, LockMode.SHARED);
    has(2, LockMode.EXCLUSIVE);

    assertThat(has(3, LockMode.SHARED)).as("comes after the one that waits").isFalse();

    locks.release(txn(1).id());
    assertThat(has(3, LockMode.SHARED)).isFalse();
    assertThat(has(2, LockMode.EXCLUSIVE)).isTrue();
    locks.release(txn(2).id());
    assertThat(has(3, LockMode.SHARED)).isTrue();
  }

  @Test
  void locksAreGivenToTheOldestRequestFirstWhoeverAskedBefore() {
    has(1, LockMode.EXCLUSIVE);
    has(3, LockMode.EXCLUSIVE);
    has(2, LockMode.EXCLUSIVE);

    locks.release(txn(1).id());

    assertThat(has(3, LockMode.EXCLUSIVE)).isFalse();
    assertThat(has(2, LockMode.EXCLUSIVE)).isTrue();
  }

  @Test
  void whatAVictimLetsGoOfIsNotForOthersWhoTryItsRequestWhileAnOlderOneWaits() {
    TxnRef victim = txn(5);
    TxnRef other = new TxnRef(new TxnId(victim.id().request(), 0, 0), victim.anchor());
    locks.acquire(victim, KEY, LockMode.EXCLUSIVE, true, 0, NEVER);
    locks.acquire(other, KEY, LockMode.EXCLUSIVE, true, 0, NEVER);
    has(4, LockMode.EXCLUSIVE);

    locks.release(victim.id());

    assertThat(locks.acquire(other, KEY, LockMode.EXCLUSIVE, true, 0, NEVER)).isNotEmpty();
    assertThat(has(4, LockMode.EXCLUSIVE)).isTrue();
  }

  @Test
  void aStreamOfUpgradesToSharedLocksDoesNotStarveAnOlderUpdate() {
    has(2, LockMode.SHARED);
    has(1, LockMode.NO_KEY_EXCLUSIVE);
    assertThat(has(3, LockMode.KEY_SHARED)).isTrue();

    assertThat(has(3, LockMode.SHARED)).isFalse();

    locks.release(txn(2).id());
    assertThat(has(1, LockMode.NO_KEY_EXCLUSIVE)).isTrue();
    locks.release(txn(1).id());
    assertThat(has(3, LockMode.SHARED)).isTrue();
  }

  @Test
  void updatesGoByAgeWhetherOrNotTheyHoldAKeyShareLock() {
    has(9, LockMode.NO_KEY_EXCLUSIVE);
    has(1, LockMode.KEY_SHARED);
    has(3, LockMode.KEY_SHARED);
    List.of(4, 3, 2, 1).forEach(owner -> has(owner, LockMode.NO_KEY_EXCLUSIVE));
    locks.release(txn(9).id());

    for (int oldest = 1; oldest <= 4; oldest++) {
      for (int owner = 4; owner >= oldest; owner--) {
        assertThat(has(owner, LockMode.NO_KEY_EXCLUSIVE)).isEqualTo(owner == oldest);
      }
      locks.release(txn(oldest).id());
    }
  }

  @Test
  void anUpgradePassesAnOlderRequestThatWaitsForItsKeyShareLockThroughAnother() {
    has(3, LockMode.KEY_SHARED);
    has(1, LockMode.EXCLUSIVE);
    has(2, LockMode.NO_KEY_EXCLUSIVE);

    assertThat(has(3, LockMode.NO_KEY_EXCLUSIVE)).isTrue();
  }

  @Test
  void anUpgradeDoesNotWaitBehindOneThatWaitsForItThroughAnother() {
    has(1, LockMode.KEY_SHARED);
    has(2, LockMode.KEY_SHARED);
    has(3, LockMode.SHARED);
    assertThat(has(1, LockMode.NO_KEY_EXCLUSIVE)).isFalse();
    assertThat(has(2, LockMode.SHARED)).isFalse();

    assertThat(has(3, LockMode.NO_KEY_EXCLUSIVE)).isTrue();
  }

  @SeededTest
  void theOrderOfAQueueCausesNoDeadlock(RandomGenerator random) {
    List<LockMode> modes = List.of(LockMode.values());
    for (int round = 0; round < 40; round++) {
      Map<Integer, LockMode> held = new HashMap<>();
      Map<Integer, LockMode> wanted = new HashMap<>();
      for (int request = 0; request < 10; request++) {
        int owner = random.nextInt(1, 7);
        LockMode mode = modes.get(random.nextInt(modes.size()));
        LockMode weaker = held.get(owner);
        if (wanted.containsKey(owner) || (weaker != null && weaker.covers(mode))) {
          continue;
        }
        if (has(owner, mode)) {
          held.put(owner, mode);
        } else if (weaker != null
            && wanted.entrySet().stream()
                .anyMatch(other ->
                    !weaker.isCompatibleWith(other.getValue())
                        && held.containsKey(other.getKey())
                        && !mode.isCompatibleWith(held.get(other.getKey())))) {
          // Two upgrades that wait for each other's locks deadlock in any order.
          locks.release(txn(owner).id());
          held.remove(owner);
        } else {
          wanted.put(owner, mode);
        }
      }
      held.keySet().stream()
          .filter(owner -> !wanted.containsKey(owner))
          .forEach(owner -> locks.release(txn(owner).id()));
      for (int pass = 0; pass < 6; pass++) {
        new HashMap<>(wanted)
            .forEach((owner, mode) -> {
              if (has(owner, mode)) {
                wanted.remove(owner);
                locks.release(txn(owner).id());
              }
            });
      }
      assertThat(wanted).as("still waiting; held before: %s", held).isEmpty();
    }
  }

  @Test
  void anUpgradeGoesBeforeThoseWhoHoldNothing() {
    has(1, LockMode.SHARED);
    has(2, LockMode.SHARED);
    has(3, LockMode.EXCLUSIVE);
    assertThat(has(1, LockMode.EXCLUSIVE)).isFalse();

    locks.release(txn(2).id());

    assertThat(has(1, LockMode.EXCLUSIVE)).isTrue();
    assertThat(has(3, LockMode.EXCLUSIVE)).isFalse();
  }

  @Test
  void whoDoesNotQueueLeavesNoTrace() {
    has(1, LockMode.EXCLUSIVE);
    assertThat(locks.acquire(txn(2), KEY, LockMode.EXCLUSIVE, false, 0, NEVER)).isNotEmpty();

    locks.release(txn(1).id());

    assertThat(has(3, LockMode.EXCLUSIVE)).isTrue();
    locks.release(txn(3).id());
    assertThat(locks.size()).isZero();
  }

  @Test
  void aPlaceInTheQueueIsLostIfNobodyAsksForItAgain() {
    has(1, LockMode.EXCLUSIVE);
    has(2, LockMode.EXCLUSIVE);
    locks.acquire(txn(3), KEY, LockMode.EXCLUSIVE, true, 100, NEVER);
    locks.touch(txn(1), 100);

    assertThat(locks.expire(50, 50, 0)).containsExactly(KEY);

    locks.release(txn(1).id());
    assertThat(has(3, LockMode.EXCLUSIVE)).isTrue();
  }

  @Test
  void whoHasGivenUpIsInNobodysWay() {
    has(1, LockMode.EXCLUSIVE);
    locks.acquire(txn(2), KEY, LockMode.EXCLUSIVE, true, 0, 30);
    locks.release(txn(1).id());

    assertThat(locks.acquire(txn(3), KEY, LockMode.EXCLUSIVE, true, 30, NEVER)).isNotEmpty();
    assertThat(locks.acquire(txn(3), KEY, LockMode.EXCLUSIVE, true, 31, NEVER)).isEmpty();
  }

  @Test
  void whatWasHeldForSomebodyWhoHasGivenUpIsLost() {
    locks.acquire(txn(1), KEY, LockMode.EXCLUSIVE, true, 0, 30);

    assertThat(locks.expire(0, 0, 30)).isEmpty();
    assertThat(locks.expire(0, 0, 31)).containsExactly(KEY);

    assertThat(has(2, LockMode.EXCLUSIVE)).isTrue();
  }

  @Test
  void whoAsksAgainHasMoreTime() {
    has(1, LockMode.EXCLUSIVE);
    locks.acquire(txn(2), KEY, LockMode.EXCLUSIVE, true, 0, 30);
    locks.acquire(txn(2), KEY, LockMode.EXCLUSIVE, true, 20, 60);
    locks.release(txn(1).id());

    assertThat(locks.acquire(txn(3), KEY, LockMode.EXCLUSIVE, true, 50, NEVER)).isNotEmpty();
  }

  @Test
  void aLockIsLostIfItsOwnerIsNotHeardOf() {
    has(1, LockMode.EXCLUSIVE);

    assertThat(locks.expire(50, 50, 0)).containsExactly(KEY);

    assertThat(has(2, LockMode.EXCLUSIVE)).isTrue();
  }

  @Test
  void aLateReleaseDoesNotTakeTheLocksOfTheNextAttempt() {
    TxnRef first = txn(1);
    TxnRef second = new TxnRef(new TxnId(first.id().request(), 1, 1), first.anchor());
    locks.acquire(second, KEY, LockMode.EXCLUSIVE, true, 0, NEVER);

    locks.release(first.id());

    assertThat(has(2, LockMode.EXCLUSIVE)).isFalse();
  }

  @Test
  void aFoundIntentComesBeforeTheQueue() {
    locks.adopt(txn(1), KEY, 0);
    assertThat(has(2, LockMode.EXCLUSIVE)).isFalse();
    assertThat(locks.holders()).containsExactly(txn(1));
  }

  @SeededTest(runs = 200)
  void noTwoHoldIncompatibleLocksAndNobodyWaitsForNothing(RandomGenerator random) {
    Map<Integer, LockMode> held = new HashMap<>();
    for (int i = 0; i < 80; i++) {
      int owner = random.nextInt(1, 6);
      if (random.nextInt(3) == 0) {
        locks.release(txn(owner).id());
        held.remove(owner);
      } else {
        LockMode mode = random.nextBoolean() ? LockMode.SHARED : LockMode.EXCLUSIVE;
        if (has(owner, mode)) {
          held.merge(owner, mode, (a, b) -> a == LockMode.EXCLUSIVE ? a : b);
        }
      }
      boolean exclusive = held.containsValue(LockMode.EXCLUSIVE);
      assertThat(!exclusive || held.size() == 1).as("holders " + held).isTrue();
    }
    for (int owner = 1; owner < 6; owner++) {
      locks.release(txn(owner).id());
    }
    assertThat(locks.size()).isZero();
  }

  @SeededTest(runs = 200)
  void theOldestWaitsForHoldersOnly(RandomGenerator random) {
    for (int i = 0; i < 80; i++) {
      int owner = random.nextInt(1, 6);
      LockMode mode = random.nextBoolean() ? LockMode.SHARED : LockMode.EXCLUSIVE;
      if (random.nextInt(3) == 0) {
        locks.release(txn(owner).id());
      } else if (owner == 1) {
        locks.acquire(txn(owner), KEY, mode, true, 0, NEVER).stream()
            .filter(Blocker::queued)
            .forEach(blocker -> assertThat(locks.holders()).contains(blocker.txn()));
      } else {
        has(owner, mode);
      }
    }
  }

  @Test
  void aLateUnlockLeavesWhatALaterStatementHasAskedFor() {
    Owner owner = txn(1).id().owner();
    assertThat(has(1, LockMode.EXCLUSIVE)).isTrue();
    locks.recordSequence(owner, KEY, 5);

    assertThat(locks.unlock(owner, List.of(KEY), null, 4)).isEmpty();
    assertThat(locks.unlock(owner, List.of(KEY), LockMode.KEY_SHARED, 6)).containsExactly(KEY);
    assertThat(has(2, LockMode.NO_KEY_EXCLUSIVE)).isTrue();
    assertThat(has(2, LockMode.EXCLUSIVE)).isFalse();
  }

  @Test
  void aGrantNumberOutlastsAnUpgradeButNoExpiry() {
    Owner owner = txn(1).id().owner();
    assertThat(has(1, LockMode.SHARED)).isTrue();
    long grant = locks.lastGrant();
    assertThat(has(1, LockMode.EXCLUSIVE)).isTrue();
    assertThat(locks.heldSince(owner, KEY, grant)).isTrue();

    locks.expire(1, 1, 1);

    assertThat(has(1, LockMode.EXCLUSIVE)).isTrue();
    assertThat(locks.heldSince(owner, KEY, grant)).isFalse();
  }
}
