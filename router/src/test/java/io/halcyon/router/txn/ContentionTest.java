package io.halcyon.router.txn;

import static io.halcyon.router.fake.VirtualSession.commit;
import static io.halcyon.router.fake.VirtualSession.failure;
import static io.halcyon.router.fake.VirtualSession.get;
import static io.halcyon.router.fake.VirtualSession.lock;
import static io.halcyon.router.fake.VirtualSession.put;
import static io.halcyon.router.fake.VirtualSession.restart;
import static io.halcyon.router.fake.VirtualSession.rollback;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.TxnLockKeys;
import io.halcyon.proto.v1.TxnResponse;
import io.halcyon.router.fake.TxnHarness;
import io.halcyon.router.fake.VirtualSession;
import io.halcyon.txn.participant.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Transactions of one router that fight for keys, over real participants, in virtual time.
class ContentionTest {
  private final TxnHarness harness = new TxnHarness(1);
  private final TxnHarness.VirtualRouter router = harness.router();
  private final List<String> keys = harness.apart("key", 4);
  private final String a = keys.get(0);
  private final String b = keys.get(1);
  private final String c = keys.get(2);
  private final String d = keys.get(3);

  private static void change(VirtualSession session, String... changed) {
    session.say(get(changed));
    for (String key : changed) {
      session.say(put(key, "changed"));
    }
  }

  /// Returns a session whose transaction has lost over these keys and has not restarted yet.
  private VirtualSession loser(String one, String other) {
    VirtualSession loser = router.session();
    loser.begin();
    change(loser, one, other);
    VirtualSession winner = router.session();
    winner.begin();
    winner.say(put(other, "won"));
    winner.say(commit());
    assertThat(loser.say(commit()).hasMustRestart()).isTrue();
    return loser;
  }

  /// Returns whether a restart is answered without much ado.
  private boolean restarts(VirtualSession session) {
    int answered = session.answers().size();
    session.send(restart());
    harness.loop.pass(5);
    return session.answers().size() > answered;
  }

  @Test
  void whoWaitsForOneKeyIsNotInTheWayOfThoseWhoWantItsOther() {
    VirtualSession first = loser(a, b);
    VirtualSession second = loser(b, c);
    VirtualSession third = loser(c, d);

    assertThat(restarts(first)).isTrue();
    assertThat(restarts(second)).isFalse();
    assertThat(restarts(third)).isTrue();

    change(first, a, b);
    change(third, c, d);
    assertThat(first.say(commit()).hasCommitted()).isTrue();
    assertThat(second.answers().getLast().hasMustRestart()).isTrue();
    assertThat(third.say(commit()).hasCommitted()).isTrue();
    assertThat(second.answers().getLast().hasBegun()).isTrue();
    change(second, b, c);
    assertThat(second.say(commit()).hasCommitted()).isTrue();
    assertThat(router.transactions.latches().inUse()).isFalse();
  }

  @Test
  void aFirstAttemptLosesToOneThatTriesAgainWithoutPreparingAnything() {
    VirtualSession again = loser(a, b);
    assertThat(restarts(again)).isTrue();
    VirtualSession fresh = router.session();
    fresh.begin();
    change(fresh, a, c);
    int prepares = harness.shards.seen(Request.Prepare.class);

    TxnResponse lost = fresh.say(commit());

    assertThat(lost.getMustRestart().getConflict().getKey()).isEqualTo(TxnHarness.text(a));
    assertThat(lost.getMustRestart().getConflict().getOther()).isNotEmpty();
    assertThat(harness.shards.seen(Request.Prepare.class)).isEqualTo(prepares);
  }

  @Test
  void whoHasNotReadAKeyOrHasLockedItDoesNotLose() {
    assertThat(restarts(loser(a, b))).isTrue();
    VirtualSession blind = router.session();
    blind.begin();
    blind.say(put(a, "blind"));
    assertThat(blind.say(commit()).hasCommitted()).isTrue();

    VirtualSession locking = router.session();
    locking.begin();
    locking.say(lock(TxnLockKeys.Wait.WAIT, a));
    locking.say(put(a, "locked"));
    assertThat(locking.say(commit()).hasCommitted()).isTrue();
  }

  @Test
  void aSilentClientKeepsOthersWaitingForAMomentOnly() {
    VirtualSession silent = loser(a, b);
    VirtualSession next = loser(a, b);
    assertThat(restarts(silent)).isTrue();
    assertThat(restarts(next)).isFalse();

    harness.loop.pass(2 * LatchHolder.HOLD_MILLIS_MAX);

    assertThat(next.answers().getLast().hasBegun()).isTrue();
    change(next, a, b);
    assertThat(next.say(commit()).hasCommitted()).isTrue();
  }

  @Test
  void aRollbackEndsTheWaitAndLeavesNoPlaceBehind() {
    VirtualSession first = loser(a, b);
    VirtualSession waiter = loser(a, b);
    assertThat(restarts(first)).isTrue();
    long waiting = waiter.send(restart());

    assertThat(waiter.say(rollback()).hasRolledBack()).isTrue();

    assertThat(failure(waiter.answer(waiting))).isInstanceOf(Failure.TxnEnded.class);
    first.session().onDisconnect();
    harness.settle(router);
    assertThat(router.transactions.latches().inUse()).isFalse();
  }
}
