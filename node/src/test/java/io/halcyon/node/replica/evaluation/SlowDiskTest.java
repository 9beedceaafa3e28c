package io.halcyon.node.replica.evaluation;

import static io.halcyon.node.testing.Transactions.key;
import static io.halcyon.node.testing.Transactions.set;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.Transactions;
import io.halcyon.node.testing.TxnAnswer;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// With the read pool held, a shard goes on with whatever is in memory, and neither its turn nor
/// the thread that brings a request reads the disk.
class SlowDiskTest {
  /// Fills a block by itself, and is too large for the row cache.
  private static final String COLD = "x".repeat(9_000);

  private final RequestId earlier = Requests.id();
  private TestShard shard;
  private long firstPut;
  private long fifthPut;

  @BeforeEach
  void storeColdKeys(@TempDir Path directory) throws IOException {
    shard = TestShard.led(directory, 3);
    firstPut = shard.write(1, Requests.put("c0", COLD, 0, earlier)).timestamp();
    for (int i = 1; i < 10; i++) {
      long at = shard.write(1, Requests.put("c" + i, COLD)).timestamp();
      fifthPut = i == 4 ? at : fifthPut;
    }
    shard.node(1).store().flush();
    shard.holdDisk();
  }

  @AfterEach
  void close() {
    shard.close();
  }

  /// Only applying an entry may read the disk.
  private void runTurns() {
    for (int round = 0; round < 10; round++) {
      long before = shard.blockingReads();
      shard.evaluate();
      assertThat(shard.blockingReads()).as("blocking reads in a turn").isEqualTo(before);
      shard.log().settle();
    }
  }

  private void finishReads() {
    while (shard.finishDiskRead()) {
      runTurns();
    }
  }

  private void assertHotKeysAreServed() {
    long written = shard.write(1, Requests.put("hot", "1")).timestamp();
    assertThat(shard.read(1, Requests.getAt("hot", written)).value()).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keyValueOperationsWaitOnTheReadPool(boolean amongTransactions) {
    if (amongTransactions) {
      shard.transact(1, Transactions.lock(txn("other"), "other"));
    }
    long before = shard.blockingReads();
    Answer get = shard.begin(1, Requests.get("c1"));
    Answer scan = shard.begin(1, Requests.scan(0));
    Answer swap = shard.submit(1, Requests.swap("c2", COLD, "swapped"));
    Answer delete = shard.submit(1, Requests.delete("c3"));
    Answer retry = shard.submit(1, Requests.put("c0", COLD, 0, earlier));
    assertThat(shard.blockingReads()).isEqualTo(before);
    runTurns();

    assertHotKeysAreServed();
    assertThat(List.of(get, scan, swap, delete, retry)).noneMatch(Answer::answered);

    finishReads();
    assertThat(get.value()).isEqualTo(COLD);
    assertThat(scan.result().getShardScan().getItemsCount()).isEqualTo(10);
    assertThat(swap.result().getConditional().getSucceeded()).isTrue();
    assertThat(delete.existed()).isTrue();
    assertThat(retry.timestamp()).isEqualTo(firstPut);
  }

  @Test
  void aPutDoesNotOvertakeThePrefetchOfItsKey() {
    Answer swap = shard.submit(1, Requests.swap("c2", COLD, "swapped"));
    Answer put = shard.submit(1, Requests.put("c2", "put"));
    runTurns();
    assertThat(put.answered()).isFalse();

    finishReads();
    assertThat(swap.result().getConditional().getSucceeded()).isTrue();
    assertThat(shard.read(1, Requests.get("c2")).value()).isEqualTo("put");
  }

  /// Returns a write that must look up its key, as a blind write above all versions need not.
  private Write unlessChanged(String name) {
    return new Write(key(name), set(name, "v").value(), fifthPut);
  }

  @Test
  void transactionsWaitOnTheReadPool() {
    TxnRef prepared = txn("p");
    long at =
        shard
            .transact(1, Transactions.prepare(prepared, set("p", "v")))
            .as(Response.Prepared.class)
            .at();
    shard.node(1).store().flush();
    List<Check> checks = List.of(new Check(new Span(key("c8"), key("d")), firstPut));

    TxnAnswer read = shard.ask(1, Transactions.read(txn("a"), 0, "c1"));
    TxnAnswer lock = shard.ask(1, Transactions.lock(txn("a"), "c2"));
    TxnAnswer prepare = shard.ask(1, Transactions.prepare(txn("a"), unlessChanged("c3")));
    TxnAnswer commit = shard.ask(1, Transactions.commitOnePhase(txn("a"), unlessChanged("c4")));
    TxnAnswer refresh = shard.ask(1, new Request.Refresh(txn("a").id(), checks, at, List.of()));
    TxnAnswer status = shard.ask(1, new Request.Status(txn("c0", earlier)));
    TxnAnswer resolve =
        shard.ask(1, Transactions.resolve(prepared, new TxnOutcome.Committed(at), "p"));
    runTurns();

    assertHotKeysAreServed();
    assertThat(List.of(read, lock, prepare, commit, refresh, status, resolve))
        .noneMatch(TxnAnswer::answered);

    finishReads();
    assertThat(read.as(Response.Rows.class).rowBytes()).isGreaterThan(COLD.length());
    assertThat(lock.as(Response.Locked.class).rowBytes()).isGreaterThan(COLD.length());
    assertThat(prepare.response()).isInstanceOf(Response.Prepared.class);
    assertThat(refresh.response()).isInstanceOf(Response.Changed.class);
    assertThat(status.as(Response.Ended.class).outcome())
        .isEqualTo(new TxnOutcome.Committed(firstPut));
    assertThat(shard.read(1, Requests.get("c4")).value()).isEqualTo("v");
    assertThat(shard.read(1, Requests.get("p")).value()).isEqualTo("v");
  }

  @Test
  void aWriteThatLandsInvalidatesWhatAWaiterHasPrefetched() {
    TxnRef first = txn("c1");
    shard.ask(1, Transactions.lock(first, "c1"));
    String[] many = IntStream.range(1, 300).mapToObj(i -> "c" + i).toArray(String[]::new);
    TxnAnswer second = shard.ask(1, Transactions.lock(txn("c1"), many));
    runTurns();
    finishReads();
    assertThat(second.answered()).isFalse();

    shard.transact(1, Transactions.commitOnePhase(first, set("c1", "new")));
    finishReads();

    assertThat(second.as(Response.Locked.class).rows().getFirst().version().value())
        .isEqualTo(set("c1", "new").value());
  }

  @Test
  void aLockThatIsReleasedDuringItsPrefetchIsNotTakenAgain() {
    TxnRef txn = txn("c1");
    shard.transact(1, Transactions.lock(txn, "c1"));
    shard.transact(1, new Request.Release(txn));
    finishReads();

    TxnAnswer next = shard.transact(1, Transactions.lock(txn("c1"), "c1"));
    // The block cache need not have kept the row.
    finishReads();
    assertThat(next.response()).isInstanceOf(Response.Locked.class);
  }
}
