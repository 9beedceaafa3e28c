package io.halcyon.client;

import static io.halcyon.client.HalcyonClientIT.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.TxnRequest.KindCase;
import io.halcyon.rpc.Failures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests how the client reports failures of requests whose responses it did not wait for.
class UnawaitedAnswersIT {
  private final FakeTransactions router = new FakeTransactions(new FakeTransactions.Cluster());
  @RegisterExtension final Connected connected = new Connected(router);

  /// Delays the rejection until the write has returned. Otherwise the write itself would throw it.
  private void putAndBeRefusedLater(Transaction txn) {
    CompletableFuture<Void> returned = new CompletableFuture<>();
    router.next(
        KindCase.PUT,
        (conversation, said) -> {
          var _ =
              returned.thenRun(
                  () -> conversation.fail(said, Failures.detail(new Failure.Invalid("no")), true));
        });
    txn.put("a", "1");
    returned.complete(null);
  }

  @Test
  void aRefusedWriteFailsTheNextStatementThatIsWaitedFor() {
    try (Transaction txn = connected.client().begin(TransactionOptions.DEFAULT)) {
      putAndBeRefusedLater(txn);
      assertThat(failureOf(() -> txn.get("b"))).isInstanceOf(Failure.Invalid.class);
    }
  }

  @Test
  void aRefusedWriteHasTheCommitRefused() {
    try (Transaction txn = connected.client().begin(TransactionOptions.DEFAULT)) {
      putAndBeRefusedLater(txn);
      txn.tryCommit();
      assertThat(router.received(KindCase.COMMIT).getFirst().getCommit().getUnlessFailed())
          .isTrue();
    }
  }

  @Test
  void aRefusedBeginIsWhatTheFirstStatementFailsWith() {
    router.next(
        KindCase.BEGIN,
        (conversation, said) ->
            conversation.fail(said, Failures.detail(new Failure.RetryWindowPassed("old")), false));
    router.next(
        KindCase.GET,
        (conversation, said) ->
            conversation.fail(
                said,
                Failures.detail(new Failure.Invalid("no transaction is in progress")),
                false));
    assertThat(failureOf(() -> connected.client().transact(txn -> txn.get("a"))))
        .isInstanceOf(Failure.RetryWindowPassed.class);
  }

  @Test
  void theAnchorOutlastsTheCallersBuffer() {
    router.next(KindCase.COMMIT, (conversation, _) -> conversation.die());
    try (Transaction txn = connected.client().begin(TransactionOptions.DEFAULT)) {
      byte[] key = {'a'};
      txn.lock(key);
      key[0] = 'b';
      assertThat(((CommitOutcome.Ambiguous) txn.tryCommit()).anchor().orElseThrow())
          .containsExactly('a');
    }
  }

  @Test
  void nothingIsCommittedWhileALockMayChooseTheAnchor() {
    CompletableFuture<Void> asked = new CompletableFuture<>();
    router.next(
        KindCase.LOCK,
        (conversation, _) -> {
          var _ = asked.thenRun(conversation::die);
        });
    router.next(KindCase.COMMIT, (_, _) -> {});
    try (Transaction txn = connected.client().begin(TransactionOptions.DEFAULT)) {
      txn.put("a", "1");
      var _ = txn.async().lock(KeyLock.FOR_UPDATE, List.of(new byte[] {'b'}));
      var outcome = txn.async().commit(new byte[0]);
      asked.complete(null);
      assertThat(outcome.join()).isInstanceOf(CommitOutcome.Failed.class);
    }
  }
}
