package io.halcyon.node.replica.txn;

import static io.halcyon.node.testing.Transactions.lock;
import static io.halcyon.node.testing.Transactions.prepare;
import static io.halcyon.node.testing.Transactions.set;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.tenant.FairQueue;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.TestShard;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Write;
import io.halcyon.txnwire.TenantTag;
import io.halcyon.txnwire.TxnCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeCallsTest {
  private static final Tenant NOISY = new Tenant(1, 1);
  private static final Tenant QUIET = new Tenant(2, 1);

  private TestShard shard;
  private FairQueue queue;

  @BeforeEach
  void bothTenantsAreActive(@TempDir Path directory) throws IOException {
    shard = TestShard.led(directory, 3);
    queue = shard.replica(1).largeCalls();
    for (Tenant tenant : List.of(NOISY, QUIET, NOISY)) {
      send(tenant, new Request.Touch(txn("any")));
    }
    settle();
  }

  @AfterEach
  void close() {
    shard.close();
  }

  private Answer send(Tenant tenant, Request request) {
    byte[] body = TenantTag.append(TxnCodec.encode(request), WeightedTenant.of(tenant));
    Answer answer = new Answer();
    shard
        .replica(1)
        .transact(new OpRequest(1, OpKind.TXN_CALL, 1, 1, 60_000, body, 0, body.length), answer);
    return answer;
  }

  private void settle() {
    shard.replica(1).startEvaluation();
    shard.settle();
  }

  /// Returns so many keys that a call's records are read on the read pool.
  private static String[] keys(String prefix) {
    return IntStream.range(0, 300).mapToObj(i -> prefix + (1_000 + i)).toArray(String[]::new);
  }

  private static Request chunk(String prefix) {
    return prepare(
        txn(prefix),
        List.of(keys(prefix)).stream().map(key -> set(key, "v".repeat(99))).toArray(Write[]::new));
  }

  private List<Answer> sendChunks(int count) {
    return IntStream.range(0, count).mapToObj(i -> send(NOISY, chunk("n" + i + "-"))).toList();
  }

  @Test
  void eachTenantHasOneChunkInTheLogAndTheRestFollow() {
    List<Answer> noisy = sendChunks(10);
    Answer quiet = send(QUIET, chunk("q"));

    shard.evaluate();
    assertThat(queue.running()).isEqualTo(2);
    assertThat(queue.waiting()).isEqualTo(9);
    settle();

    assertThat(noisy).allMatch(Answer::succeeded);
    assertThat(quiet.succeeded()).isTrue();
    assertThat(queue.running()).isZero();
  }

  @Test
  void aChunkKeepsItsSlotWhileItsRecordsAreRead() {
    shard.holdDisk();
    sendChunks(10);

    shard.evaluate();

    assertThat(queue.running()).isOne();
    assertThat(queue.waiting()).isEqualTo(9);
  }

  @Test
  void aCallThatWaitsForALockHoldsNoSlotSoTheHolderCanFinish() {
    var holder = txn("a1000");
    send(NOISY, lock(holder, "a1000"));
    settle();
    Answer waiter = send(NOISY, lock(txn("w"), keys("a")));
    settle();
    assertThat(waiter.answered()).isFalse();
    assertThat(queue.running()).isZero();

    Answer ofHolder = send(NOISY, lock(holder, keys("b")));
    settle();

    assertThat(TxnCodec.decodeResponse(ofHolder.body())).isInstanceOf(Response.Locked.class);
  }

  @Test
  void aReleaseDoesNotOvertakeItsTransactionsQueuedLocks() {
    var cancelled = txn("c");
    sendChunks(3);
    send(NOISY, lock(cancelled, keys("a")));
    send(NOISY, new Request.Release(cancelled));
    settle();

    assertThat(shard.transact(1, lock(txn("next"), keys("a"))).response())
        .isInstanceOf(Response.Locked.class);
    assertThat(queue.running() + queue.waiting()).isZero();
  }

  @Test
  void aProbeTakesBackASlotWhoseResponseIsDelayed() {
    List<Answer> chunks = sendChunks(2);
    shard.evaluate();
    shard.pass(1_000);
    assertThat(queue.waiting()).isOne();

    shard
        .replica(1)
        .transact(new OpRequest(1, OpKind.TXN_CALL, 1, 1, 60_000, new byte[0], 0, 0), new Answer());

    assertThat(queue.waiting()).isZero();
    settle();
    assertThat(chunks).allMatch(Answer::succeeded);
  }

  @Test
  void aChangeOfLeaderAnswersEveryWaitingCall() {
    List<Answer> chunks = sendChunks(10);
    Answer locks = send(NOISY, lock(txn("w"), keys("a")));
    shard.evaluate();

    shard.partition(1);
    shard.lead(2);
    shard.heal();
    settle();

    assertThat(chunks).allMatch(answer -> answer.answered() && !answer.succeeded());
    assertThat(locks.failure()).isNotNull();
    assertThat(queue.running() + queue.waiting()).isZero();
  }
}
