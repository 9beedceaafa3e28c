package io.halcyon.client;

import static io.halcyon.client.HalcyonClientIT.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.TxnRequest.KindCase;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A thread that is interrupted in a transaction leaves nothing open, and is told what is known.
class InterruptedTransactionsIT {
  private final FakeTransactions router = new FakeTransactions(new FakeTransactions.Cluster());
  @RegisterExtension final Connected connected = new Connected(router);

  private void interruptAt(KindCase kind) {
    Thread caller = Thread.currentThread();
    router.next(kind, (_, _) -> caller.interrupt());
  }

  private void assertSessionEnds() throws InterruptedException {
    assertThat(Thread.interrupted()).isTrue();
    assertThat(router.brokenOff.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aBeginLeavesNoSession() throws InterruptedException {
    interruptAt(KindCase.BEGIN);

    Failure failure = failureOf(() -> connected.client().begin(TransactionOptions.DEFAULT));

    assertSessionEnds();
    assertThat(failure).isInstanceOf(Failure.Unavailable.class);
  }

  @Test
  void aStatementEndsTheTransaction() throws InterruptedException {
    interruptAt(KindCase.LOCK);
    try (Transaction txn = connected.client().begin(TransactionOptions.DEFAULT)) {
      Failure failure = failureOf(() -> txn.lock("a"));

      assertSessionEnds();
      assertThat(failure).isInstanceOf(Failure.Unavailable.class);
      assertThat(txn.tryCommit()).isInstanceOf(CommitOutcome.Failed.class);
    }
  }

  @Test
  void aBodyThatHasNotCommittedIsNotAmbiguous() throws InterruptedException {
    interruptAt(KindCase.GET);

    Failure failure = failureOf(() -> connected.client().transact(txn -> txn.get("a")));

    assertSessionEnds();
    assertThat(failure).isInstanceOf(Failure.Unavailable.class);
  }

  @Test
  void aCommitTellsWhatToAskFor() throws InterruptedException {
    interruptAt(KindCase.COMMIT);
    try (Transaction txn = connected.client().begin(TransactionOptions.DEFAULT)) {
      txn.put("a", "1");

      CommitOutcome outcome = txn.tryCommit();

      assertSessionEnds();
      assertThat(outcome)
          .isInstanceOfSatisfying(
              CommitOutcome.Ambiguous.class,
              open -> assertThat(open.anchor().orElseThrow()).asString().isEqualTo("a"));
    }
  }
}
