package io.halcyon.node.replica.read;

import static io.halcyon.node.testing.Transactions.key;
import static io.halcyon.node.testing.Transactions.set;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.node.replica.host.ReplicaInternals;
import io.halcyon.node.replica.maintenance.IntentSweeper;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.Transactions;
import io.halcyon.node.testing.TxnAnswer;
import io.halcyon.raftstorage.engine.cache.DecodedBatch;
import io.halcyon.raftstorage.engine.read.RowVisitor;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.participant.PageLimits;
import io.halcyon.txn.participant.PushResult;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A transaction with intent batches. A node could not index its keys: see
/// `TestNode.HELD_BYTES_MAX`.
@Tag("slow")
class BulkTransactionTest {
  private static final int ROWS = 10_000;
  private static final int PAGES = Math.ceilDiv(ROWS, PageLimits.DEFAULT.pageKeys());
  private static final Span TABLE = new Span(key("table/"), key("table0"));

  private TestShard shard;
  private TxnRef bulk;
  private long at;

  @BeforeEach
  void prepareInsert(@TempDir Path directory) throws IOException {
    shard = TestShard.led(directory, 2);
    prepareAll(new Value(Requests.bytes("v"), 0));
  }

  @AfterEach
  void close() {
    shard.close();
  }

  private static String row(int number) {
    return "table/" + (100_000 + number);
  }

  private void prepareAll(@Nullable Value value) {
    bulk = txn("anchor");
    for (int from = 0; from < ROWS; from += 1000) {
      List<Write> writes =
          IntStream.range(from, from + 1000)
              .mapToObj(i -> new Write(key(row(i)), value, Write.BLIND))
              .toList();
      at =
          shard
              .transact(1, new Request.Prepare(bulk, writes, 0, true))
              .as(Response.Prepared.class)
              .at();
    }
  }

  private void resolveOneKey(int leader) {
    shard.transact(leader, Transactions.resolve(bulk, new TxnOutcome.Committed(at), row(0)));
  }

  private int finishReads() {
    int reads = 0;
    for (; shard.finishDiskRead(); reads++) {
      shard.settle();
    }
    return reads;
  }

  private void finishReadsFor(TxnAnswer answer) {
    while (!answer.answered() && shard.finishDiskRead()) {
      shard.settle();
    }
  }

  private TxnAnswer firstRow(long readAt, PushResult... known) {
    return shard.transact(
        1, new Request.Read(null, readAt, List.of(TABLE), 1, false, List.of(known)));
  }

  @Test
  void oneResolveEndsAllIntentsWithAnEntryForSeveralBatches() {
    assertThat(shard.replica(1).intentStats().count()).isEqualTo(ROWS);
    long before = shard.node(1).store().appliedIndex();

    resolveOneKey(1);

    assertThat(ReplicaInternals.data(shard.replica(1)).shardState().allIntents()).isEmpty();
    assertThat(shard.replica(1).intentStats().count()).isZero();
    // The batch of the named key may have an entry of its own.
    long entries = Math.ceilDiv(ROWS, PageLimits.DEFAULT.entryKeys());
    assertThat(shard.node(1).store().appliedIndex() - before).isBetween(entries, entries + 3);
    assertThat(shard.read(1, Requests.get(row(ROWS - 1))).value()).isEqualTo("v");
  }

  /// Starts the resolution. It advances only while the test lets the log commit.
  private void beginResolution() {
    shard.ask(1, new Request.ResolveAll(bulk, new TxnOutcome.Committed(at)));
    shard.evaluate();
  }

  @Test
  void readersAndWritersNeitherPushItNorWaitForAllOfItsResolution() {
    beginResolution();
    TxnAnswer read = shard.ask(1, Transactions.read(txn("a"), at, row(ROWS - 1)));
    TxnAnswer lock = shard.ask(1, Transactions.lock(txn("a"), row(ROWS - 2)));
    List<Boolean> lastBatchStored = new ArrayList<>();
    shard
        .node(1)
        .onApplied(_ ->
            lastBatchStored.add(
                !shard.node(1).store().batches().containing(key(row(ROWS - 2))).isEmpty()));
    shard.settle();
    shard.elapse(20);

    assertThat(read.as(Response.Rows.class).rows().getFirst().version().timestamp()).isEqualTo(at);
    assertThat(lock.as(Response.Locked.class).rows().getFirst().version().timestamp())
        .isEqualTo(at);
    assertThat(lastBatchStored.indexOf(false)).isBetween(0, 3);
  }

  @Test
  void aPushedDownScanSeesEachRowOnceWhileTheIntentsAreResolved() {
    beginResolution();
    IntentIndex index =
        Objects.requireNonNull(ReplicaInternals.participant(shard.replica(1)).intentIndex());
    assertThat(index.isResolving(TABLE)).isTrue();
    KeyCollector seen = new KeyCollector(new ArrayList<>());

    for (byte[] start = TABLE.start().bytes(); start != null; ) {

      IntentMergingScan walk =
          new IntentMergingScan(
              ReplicaInternals.data(shard.replica(1)),
              index,
              new Span(new Key(start), TABLE.end()),
              at);
      shard.settle();
      start = walk.walk(seen).resumeKey();
    }

    assertThat(seen.keys()).isEqualTo(IntStream.range(0, ROWS).mapToObj(i -> key(row(i))).toList());
  }

  /// Takes batches of 100 rows, and ends a walk after every 3,000.
  private record KeyCollector(List<Key> keys) implements RowVisitor, DecodedBatch {
    @Override
    public boolean wants(byte[] key, int keyLength) {
      return true;
    }

    @Override
    public boolean add(byte[] key, int keyLength, byte[] value, int valueOffset, int valueLength) {
      keys.add(new Key(key));
      return keys.size() % 100 != 0;
    }

    @Override
    public DecodedBatch finishBatch() {
      return this;
    }

    @Override
    public boolean accepts(DecodedBatch decoded) {
      return false;
    }

    @Override
    public boolean take(DecodedBatch decoded) {
      return keys.size() % 3000 != 0;
    }

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    public DecodedBatch merge(DecodedBatch earlier) {
      return this;
    }
  }

  @Test
  void theSweeperResolvesTheBatchesOfASilentCoordinatorWithOnePush() {
    List<Request> sent = new ArrayList<>();
    var sweeper =
        new IntentSweeper(TestShard.SHARD, ReplicaInternals.participant(shard.replica(1)));

    sweeper.sweep(
        (_, request) -> {
          sent.add(request);
          return new Response.Ended(bulk, new TxnOutcome.Committed(at), null);
        },
        Long.MAX_VALUE);
    shard.transact(1, new Request.Touch(txn("other")));
    shard.elapse(20);

    assertThat(sent).containsExactly(new Request.Push(bulk, 0, 0));
    assertThat(shard.node(2).store().batches().isEmpty()).isTrue();
    assertThat(shard.read(1, Requests.get(row(ROWS - 1))).value()).isEqualTo("v");
  }

  @Test
  void aPushCountsForAllReadsUpToItsTimestamp() {
    assertThat(firstRow(at).response()).isInstanceOf(Response.Blocked.class);
    firstRow(at, new PushResult.Above(bulk.id(), at));

    assertThat(firstRow(at).as(Response.Rows.class).rows()).isEmpty();
    assertThat(firstRow(at + 1).response()).isInstanceOf(Response.Blocked.class);
  }

  @Test
  void aReadOfOneRowPassesManyUnresolvedDeletions() {
    resolveOneKey(1);
    prepareAll(null);

    Response.Rows page =
        firstRow(at, new PushResult.Committed(bulk.id(), at)).as(Response.Rows.class);

    assertThat(page.rows()).isEmpty();
    assertThat(page.rest().getFirst().start()).isBetween(key(row(1000)), key(row(ROWS / 2)));
  }

  @Test
  void aNewLeaderKnowsTheBatchesWithoutReadingThem() {
    shard.holdDisk();
    shard.lead(2);
    assertThat(shard.write(2, Requests.put("zzz", "1")).succeeded()).isTrue();
    assertThat(shard.replica(2).intentStats().count()).isEqualTo(ROWS);
    TxnAnswer read = shard.transact(2, Transactions.read(txn("a"), 0, row(ROWS - 1)));
    finishReadsFor(read);
    assertThat(read.response()).isInstanceOf(Response.Blocked.class);

    resolveOneKey(2);
    finishReads();
    assertThat(ReplicaInternals.data(shard.replica(2)).shardState().allIntents()).isEmpty();
  }

  @Test
  void aRepeatedRefreshJoinsTheValidationUnderWay() {
    resolveOneKey(1);
    shard.write(1, Requests.put(row(ROWS), "later"));
    long upTo = shard.node(1).clock().now();
    Request refresh =
        new Request.Refresh(txn("a").id(), List.of(new Check(TABLE, at)), upTo, List.of());
    shard.holdDisk();

    int calls = 1;
    while (!shard.transact(1, refresh).answered()) {
      assertThat(shard.finishDiskRead()).isTrue();
      assertThat(++calls).isLessThanOrEqualTo(PAGES + 1);
    }

    assertThat(calls).isGreaterThanOrEqualTo(PAGES);
    assertThat(shard.transact(1, refresh).response()).isInstanceOf(Response.Changed.class);
    assertThat(finishReads()).isZero();
  }

  @Test
  void aOnePhaseCommitKeepsItsTimestampWhileItIsValidated() {
    resolveOneKey(1);
    shard.write(1, Requests.put(row(ROWS), "outside"));
    List<Check> checks = List.of(new Check(new Span(TABLE.start(), key(row(ROWS))), at));
    shard.holdDisk();

    TxnAnswer commit =
        shard.transact(
            1,
            new Request.CommitOnePhase(
                txn("sum"), List.of(set("sum", "1")), checks, 0, true, Value.EMPTY, List.of()));
    Answer get = shard.read(1, Requests.get("sum"));
    assertThat(shard.write(1, Requests.put("zzz", "1")).succeeded()).isTrue();
    assertThat(commit.answered() || get.answered()).isFalse();

    assertThat(finishReads()).isLessThanOrEqualTo(PAGES);
    assertThat(get.value()).isEqualTo("1");
  }
}
