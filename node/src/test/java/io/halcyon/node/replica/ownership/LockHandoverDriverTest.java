package io.halcyon.node.replica.ownership;

import static io.halcyon.node.testing.Requests.get;
import static io.halcyon.node.testing.Requests.put;
import static io.halcyon.node.testing.Transactions.commitOnePhase;
import static io.halcyon.node.testing.Transactions.key;
import static io.halcyon.node.testing.Transactions.lock;
import static io.halcyon.node.testing.Transactions.set;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.TxnAnswer;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnRef;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what happens to locks when a shard's leader or token ownership changes.
class LockHandoverDriverTest {
  private final TxnRef holder = txn("a");
  private TestShard shard;
  private long grant;

  @BeforeEach
  void lockAtTheFirstLeader(@TempDir Path directory) throws IOException {
    shard = TestShard.led(directory, 3);
    grant = tryLock(1, holder, "a").as(Response.Locked.class).grant();
  }

  @AfterEach
  void close() {
    shard.close();
  }

  private TxnAnswer tryLock(int node, TxnRef txn, String name) {
    return shard.transact(
        node,
        new Request.Lock(
            txn, List.of(key(name)), LockMode.EXCLUSIVE, Request.WaitPolicy.NOWAIT, 0, 1));
  }

  private @Nullable Response verify(int node) {
    var check = new Request.Check(Span.point(key("a")), 1, grant);
    return shard
        .transact(node, new Request.Refresh(holder.id(), List.of(check), 0, List.of()))
        .response();
  }

  private void assertHeldAt(int node) {
    assertThat(tryLock(node, txn("a"), "a").response()).isInstanceOf(Response.LockRefused.class);
    assertThat(verify(node)).isInstanceOf(Response.Done.class);
  }

  private CompletableFuture<Void> transfer(int from, int to) {
    CompletableFuture<Void> done = shard.replica(from).transferLeadership(new NodeId(to));
    shard.elapse(20);
    return done;
  }

  @Test
  void aLockOutlastsAnyNumberOfTransfers() {
    for (int i = 0; i < 21; i++) {
      tryLock(i % 3 + 1, holder, "a").as(Response.Locked.class);
      assertThat(transfer(i % 3 + 1, (i + 1) % 3 + 1)).isCompletedWithValue(null);
    }
    assertHeldAt(1);
  }

  @Test
  void aFailedTransferKeepsTheLocksAndLeavesNoCopy() {
    shard.partition(2);
    assertThat(transfer(1, 2)).isCompletedExceptionally();
    assertHeldAt(1);

    shard.lead(3);
    assertThat(verify(3)).isInstanceOf(Response.LockLost.class);
  }

  @Test
  void whicheverReplicaIsElectedGetsTheSavedLocksAlsoAfterItsRestart() throws IOException {
    CompletableFuture<Void> saved = shard.replica(1).retire();
    TxnAnswer late = tryLock(1, txn("b"), "b");
    assertThat(saved).isCompleted();
    assertThat(late.answered()).isFalse();
    shard.node(3).store().flush();
    shard.node(3).close();
    shard.node(3).open();

    shard.lead(3);

    assertThat(late.failure()).isInstanceOf(Failure.NotLeader.class);
    assertHeldAt(3);
  }

  @Test
  void aStoppingNodeThatIsHandedAShardLeavesItsLocksSaved() {
    var _ = shard.replica(2).retire();
    assertThat(transfer(1, 2)).isCompletedWithValue(null);
    shard.lead(3);
    assertHeldAt(3);
  }

  @Test
  void savedLocksAreRestoredOnlyOnce() {
    var _ = transfer(1, 2);
    shard.lead(3);
    tryLock(3, holder, "a").as(Response.Locked.class);
    assertThat(verify(3)).isInstanceOf(Response.LockLost.class);
  }

  @Test
  void aSingleWriteAtTheNewLeaderWaitsForTheLock() {
    var _ = transfer(1, 2);
    assertThat(shard.write(2, put("a", "1")).answered()).isFalse();
    shard.transact(2, new Request.Release(holder));
    assertThat(shard.read(2, get("a")).value()).isEqualTo("1");
  }

  @Test
  void aWaiterKeepsItsPlaceAndTheTimeThatItHasWaited() {
    TxnRef waiter = txn("a");
    shard.transact(1, lock(waiter, "a"));
    shard.elapse(1_000);
    var _ = transfer(1, 2);

    TxnAnswer again = shard.transact(2, lock(waiter, "a"));
    shard.elapse(300);
    assertThat(again.as(Response.Waiting.class).waitedMillis()).isGreaterThan(1_000);
    var _ = transfer(2, 3);
    shard.transact(3, new Request.Release(holder));
    assertThat(tryLock(3, txn("a"), "a").response()).isInstanceOf(Response.LockRefused.class);
    assertThat(tryLock(3, waiter, "a").response()).isInstanceOf(Response.Locked.class);
  }

  @Test
  void aCommitInFlightReleasesItsLocksAtTheNewLeader() {
    Request commit = commitOnePhase(holder, set("a", "1"));
    shard.ask(1, commit);
    shard.evaluate();
    var _ = transfer(1, 2);

    shard.transact(2, commit).as(Response.Ended.class);

    assertThat(tryLock(2, txn("a"), "a").response()).isInstanceOf(Response.Locked.class);
  }

  @Test
  void aSilentOwnerGetsOneFullTimeoutAtTheNewLeader() {
    shard.elapse(4_000);
    var _ = transfer(1, 2);
    shard.elapse(4_000);
    assertHeldAt(2);
    shard.elapse(2_500);
    assertThat(verify(2)).isInstanceOf(Response.LockLost.class);
  }

  @Test
  void manyLocksAreSavedInBoundedEntries() {
    List<String> names = IntStream.range(0, 1_000).mapToObj(i -> i + "x".repeat(900)).toList();
    names.forEach(name -> tryLock(1, holder, name).as(Response.Locked.class));
    List<Integer> pages = new ArrayList<>();
    shard
        .node(3)
        .onApplied(entry ->
            Replica.forEachEffect(
                entry,
                effect -> {
                  if (effect.kind() == EffectKind.META && effect.valueLength() > 0) {
                    pages.add(effect.buffer().length);
                  }
                }));

    var _ = transfer(1, 2);

    assertThat(pages).hasSize(4).allMatch(bytes -> bytes < 260 << 10);
    assertThat(names)
        .allMatch(name -> tryLock(2, txn("a"), name).response() instanceof Response.LockRefused);
  }

  @Test
  void aChangeOfOwnershipKeepsOnlyTheLocksOfKeysThatStay() {
    shard.own(1, TestShard.ring(TestShard.SHARD).toBuilder().setEpoch(2).build());
    assertHeldAt(1);

    shard.own(1, TestShard.ring(new ShardId(2)).toBuilder().setEpoch(3).build());
    shard.own(1, TestShard.ring(TestShard.SHARD).toBuilder().setEpoch(4).build());
    assertThat(verify(1)).isInstanceOf(Response.LockLost.class);
  }
}
