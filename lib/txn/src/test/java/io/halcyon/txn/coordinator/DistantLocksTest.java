package io.halcyon.txn.coordinator;

import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Lock waits and deadlock detection of distant coordinators. All times are those of the fake
/// cluster's clock.
class DistantLocksTest {
  private static FakeCluster cluster() {
    FakeCluster cluster = new FakeCluster(CoordinatorConfig.DEFAULT, ParticipantConfig.DEFAULT);
    return cluster;
  }

  private static TxnCommand lock(int number) {
    Key key = Key.of("abc".charAt(number % 3) + "" + number);
    return new TxnCommand.Lock(List.of(key), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 6})
  void theYoungestOfACycleFindsItInItsNextSearch(int size) {
    for (int roundTrip : new int[] {200, 300}) {
      for (int stagger = 0; stagger < 600; stagger += 260) {
        FakeCluster cluster = cluster();
        List<Session> cycle = new ArrayList<>();
        for (int i = 0; i < size; i++) {
          cycle.add(cluster.begin(Isolation.READ_COMMITTED).withRoundTrip(roundTrip));
          cycle.getLast().await(lock(i));
        }
        for (int i = 0; i < size; i++) {
          cluster.pass(stagger);
          cycle.get(i).say(lock((i + 1) % size));
        }

        // The leader reports a wait after at most 200 ms. A search takes a round trip for each
        // other
        // member, and one may have begun already. The victim then releases its locks.
        cluster.pass(2 * (210 + (long) size * roundTrip) + roundTrip);

        assertThat(cycle.getLast().last())
            .as("%d ms apart at %d ms", stagger, roundTrip)
            .isInstanceOfSatisfying(
                TxnResult.MustRestart.class,
                lost -> assertThat(lost.conflict().kind()).isEqualTo(Conflict.Kind.DEADLOCK));
      }
    }
  }

  @Test
  void aLongQueueForOneRowFailsNobody() {
    FakeCluster cluster = cluster();
    List<Session> queue = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      queue.add(cluster.begin(Isolation.READ_COMMITTED).withRoundTrip(300));
      queue.getLast().say(lock(0));
    }
    cluster.everyTick(() -> {
      for (Session txn : queue) {
        if (txn.last() instanceof TxnResult.Locked && !txn.coordinator().committing()) {
          txn.say(commit());
        }
      }
    });

    cluster.pass(20_000);

    assertThat(queue).extracting(Session::last).hasOnlyElementsOfType(TxnResult.Committed.class);
  }
}
