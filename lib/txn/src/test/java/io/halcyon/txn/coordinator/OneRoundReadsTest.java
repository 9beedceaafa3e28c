package io.halcyon.txn.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.participant.IndexJoin;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Provisional reads and index joins. `a1` and `a2` are index entries of the rows `a8` and `b8`.
class OneRoundReadsTest {
  private static final IndexJoin JOIN = new IndexJoin(Value.EMPTY, 10);
  private static final TxnCommand ENTRIES =
      new TxnCommand.Scan(
          new Span(Key.of("a1"), Key.of("a3")), 10, false, Long.MAX_VALUE, false, false, JOIN);

  private final FakeCluster cluster = new FakeCluster();
  private final FakeCluster.Session txn = cluster.begin(Isolation.SERIALIZABLE);

  @BeforeEach
  void fill() {
    cluster.put("a1", "a8");
    cluster.put("a2", "b8");
    cluster.put("a8", "old");
    cluster.put("b8", "old");
  }

  private static TxnCommand get(String... keys) {
    return new TxnCommand.Get(Stream.of(keys).map(Key::of).toList());
  }

  private static void assertReads(
      FakeCluster.Session session, String key, String value, int requests) {
    int before = session.sent(Request.Read.class);
    assertThat(session.say(get(key), TxnResult.Rows.class).rows().getFirst().version().value())
        .isEqualTo(FakeCluster.value(value));
    assertThat(session.sent(Request.Read.class) - before).isEqualTo(requests);
  }

  @Test
  void aJoinedRowNeedsNoRequestAndIsValidatedAtTheCommit() {
    cluster.readInOneRound();
    txn.say(ENTRIES);
    cluster.put("a8", "new");
    assertReads(txn, "a8", "old", 0);
    assertReads(txn, "b8", "old", 1);
    cluster.put("c1", "pushes the commit");
    txn.say(new TxnCommand.Put(Key.of("c1"), null));

    assertThat(txn.say(FakeCluster.commit())).isInstanceOf(TxnResult.MustRestart.class);
  }

  @Test
  void ownWritesAndNewSnapshotsComeBeforeJoinedRows() {
    cluster.readInOneRound();
    txn.say(new TxnCommand.Put(Key.of("a8"), FakeCluster.value("own")));
    txn.say(ENTRIES);
    assertReads(txn, "a8", "own", 0);

    FakeCluster.Session other = cluster.begin(Isolation.READ_COMMITTED);
    other.say(ENTRIES);
    cluster.put("a8", "new");
    assertReads(other, "a8", "new", 1);
  }

  @Test
  void aRowWithAWriteInFlightIsLeftOut() {
    cluster.readInOneRound();
    cluster.shardOf("a8").hold();
    cluster.put("a8", "new");
    txn.say(ENTRIES, TxnResult.Rows.class);
    cluster.shardOf("a8").land();

    assertReads(txn, "a8", "new", 1);
  }

  @Test
  void aRowWithAnIntentOfUnknownOutcomeIsLeftOut() {
    cluster.readInOneRound();
    FakeCluster.Session writer =
        cluster.begin(Isolation.SERIALIZABLE, new RequestId(8, 1, 10_000), Key.of("c1"), 1);
    writer.say(new TxnCommand.Put(Key.of("c1"), FakeCluster.value("anchor")));
    writer.say(new TxnCommand.Put(Key.of("a8"), FakeCluster.value("new")));
    writer.dieBefore(Request.Resolve.class);
    writer.say(FakeCluster.commit());
    assertThat(cluster.intentCount()).isOne();
    txn.say(ENTRIES);

    assertReads(txn, "a8", "new", 2);
  }

  @Test
  void onlyAShardWithNewerDataIsAskedAgain() {
    cluster.readInOneRound();
    FakeShard ahead = cluster.shardOf("b8");
    ahead.pass(100);
    cluster.shardOf("c1").pass(100);
    ahead.state().apply(new Change.PutVersion(Key.of("b8"), ahead.now(), FakeCluster.value("new")));

    TxnResult.Rows rows = txn.say(get("a8", "b8", "c1"), TxnResult.Rows.class);

    assertThat(rows.rows().get(1).version().value()).isEqualTo(FakeCluster.value("old"));
    assertThat(txn.sent(Request.Read.class)).isEqualTo(4);
  }

  @Test
  void shardsOfAnEarlierVersionAreAskedAsBefore() {
    txn.say(ENTRIES);
    assertReads(txn, "a8", "old", 1);

    cluster.shardOf("a8").hold();
    cluster.put("a8", "new");
    FakeCluster.Session waiting = cluster.begin(Isolation.SERIALIZABLE);
    waiting.say(get("a8", "b8"));
    assertThat(waiting.sent(Request.Read.class)).isOne();

    SnapshotReader reader = new SnapshotReader(cluster);
    assertThat(reader.start(get("a8", "b8"))).isNull();
    assertThat(Objects.requireNonNull(reader.start(ENTRIES)).sends())
        .singleElement()
        .matches(send -> ((Request.Read) send.request()).join() == null);
  }
}
