package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.rows;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// However many and large a transaction's intents and locked rows are, each message about them fits
/// the wire.
class ManyIntentsTest {
  private static final Span OF_B = new Span(Key.of("b"), Key.of("bz"));
  private static final String LONG = "k".repeat(8_000);

  private final FakeCluster cluster = new FakeCluster();

  private static String key(int number, String padding) {
    return "b%04d%s".formatted(number, padding);
  }

  private Session writing(String anchor, int count, String padding, String value) {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(put(anchor, "x"));
    IntStream.range(0, count).forEach(i -> txn.say(put(key(2 * i, padding), value)));
    return txn;
  }

  /// Commits, and dies before it has resolved anything.
  private void decide(Session txn, Class<? extends Request> resolution) {
    txn.dieBefore(resolution);
    txn.say(commit());
    cluster.pass(100);
    assertThat(txn.dead()).isTrue();
  }

  @Test
  void longKeysAreResolvedInSeveralMessages() {
    writing("a", 1_000, LONG, "x").say(commit(), TxnResult.Committed.class);
    cluster.pass(100);
    assertThat(cluster.intentCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScanHasThemPageByPageAmongWhatIsStored(boolean reverse) {
    int count = 60;
    IntStream.range(0, count).forEach(i -> cluster.put(key(2 * i + 1, ""), "stored"));
    decide(writing("a", count, "", "v".repeat(100_000)), Request.Resolve.class);
    List<String> expected = IntStream.range(0, 2 * count).mapToObj(i -> key(i, "")).toList();

    Session reader = cluster.begin(Isolation.SERIALIZABLE);
    assertThat(reader.say(new TxnCommand.Scan(OF_B, 1_000, reverse), TxnResult.Rows.class).rows())
        .extracting(row -> row.key().toString())
        .isEqualTo(reverse ? expected.reversed() : expected);
  }

  @Test
  void aReadIsToldOfSomeThatAreInItsWayAtATime() {
    int count = 1_000;
    Session before = cluster.begin(Isolation.SERIALIZABLE);
    before.say(new TxnCommand.Scan(OF_B, 10, false));
    decide(writing("a" + LONG, count, "", "x"), Request.ResolveAll.class);

    before.say(new TxnCommand.Advance(cluster.shardOf("a").now()), TxnResult.MustRestart.class);
    String[] keys = IntStream.range(0, count).mapToObj(i -> key(2 * i, "")).toArray(String[]::new);
    assertThat(rows(cluster.begin(Isolation.SERIALIZABLE).say(get(keys))))
        .allMatch(row -> row.endsWith("=x"));
  }

  @Test
  void rowsThatAreTooLargeForOneAnswerAreLockedInSeveral() {
    List<String> keys = IntStream.range(0, 7).mapToObj(i -> key(i, "")).toList();
    keys.forEach(key -> cluster.put(key, "v".repeat(1_000_000)));
    TxnCommand lock =
        new TxnCommand.Lock(
            keys.stream().map(Key::of).toList(), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT);
    assertThat(cluster.begin(Isolation.SERIALIZABLE).say(lock, TxnResult.Locked.class).rows())
        .hasSameSizeAs(keys);
  }

  @ParameterizedTest
  @EnumSource(names = {"NOWAIT", "SKIP_LOCKED"})
  void whoDoesNotWaitGetsPastTheDead(WaitPolicy policy) {
    decide(writing("a", 1, "", "x"), Request.Resolve.class);
    TxnCommand lock = new TxnCommand.Lock(List.of(Key.of(key(0, ""))), LockMode.EXCLUSIVE, policy);
    cluster.pass(10_000);
    Session first = cluster.begin(Isolation.SERIALIZABLE);
    first.say(lock);
    first.say(new TxnCommand.Rollback());
    cluster.pass(100);

    assertThat(cluster.begin(Isolation.SERIALIZABLE).say(lock, TxnResult.Locked.class).rows())
        .hasSize(1);
  }
}
