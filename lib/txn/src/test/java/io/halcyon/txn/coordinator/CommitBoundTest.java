package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.readAt;
import static io.halcyon.txn.coordinator.TestCommands.rows;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a commit can be bound to: a timestamp, and single reads (docs/adr/0016).
class CommitBoundTest {
  private final FakeCluster cluster = new FakeCluster();

  private List<String> read(String... keys) {
    return rows(cluster.begin(Isolation.SERIALIZABLE).say(get(keys)));
  }

  @Test
  void aCommitInOnePhaseThatWouldComeTooLateIsLost() {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    long readAt = readAt(txn.say(get("a1")));
    txn.say(put("a2", "mine"));
    read("a2");

    TxnResult result = txn.say(new TxnCommand.Commit(Value.EMPTY, false, readAt, List.of()));

    assertThat(result)
        .isInstanceOfSatisfying(
            TxnResult.MustRestart.class,
            restart -> assertThat(restart.conflict().kind()).isEqualTo(Conflict.Kind.TOO_LATE));
    assertThat(read("a2")).containsExactly("a2=-");
  }

  @Test
  void aCommitInTwoPhasesThatWouldComeTooLateIsLost() {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    long readAt = readAt(txn.say(get("a1")));
    txn.say(put("a2", "mine"));
    txn.say(put("b2", "mine"));
    read("b2");

    TxnResult result = txn.say(new TxnCommand.Commit(Value.EMPTY, false, readAt, List.of()));

    assertThat(result)
        .isInstanceOfSatisfying(
            TxnResult.MustRestart.class,
            restart -> assertThat(restart.conflict().kind()).isEqualTo(Conflict.Kind.TOO_LATE));
    assertThat(read("a2", "b2")).containsExactly("a2=-", "b2=-");
  }

  @Test
  void aBoundThatIsKeptDoesNotMatter() {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    long readAt = readAt(txn.say(get("a1")));
    txn.say(put("a2", "mine"));
    txn.say(put("b2", "mine"));

    assertThat(txn.say(new TxnCommand.Commit(Value.EMPTY, false, readAt + (1L << 40), List.of())))
        .isInstanceOf(TxnResult.Committed.class);
  }

  @ParameterizedTest
  @CsvSource({"a1, a2", "a1, b2", "a1, a2 b2"})
  void aCommitWithALowerBoundIsInvisibleToEarlierSnapshots(String readKey, String writtenKeys) {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(get(readKey));
    cluster.pass(10);
    Session reader = cluster.begin(Isolation.SERIALIZABLE);
    long later = readAt(reader.say(get("a9")));
    List.of(writtenKeys.split(" ")).forEach(key -> txn.say(put(key, "mine")));

    assertThat(txn.say(notBefore(later + 1))).isInstanceOf(TxnResult.Committed.class);
    assertThat(rows(reader.say(get("a2", "b2")))).containsExactly("a2=-", "b2=-");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a2", "b2"})
  void aCommitWithALowerBoundValidatesItsReadsUpToThere(String writtenKey) {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(get("a1"));
    cluster.put("a1", "changed");
    long later = readAt(cluster.begin(Isolation.SERIALIZABLE).say(get("a1")));
    txn.say(put(writtenKey, "mine"));

    assertThat(txn.say(notBefore(later + 1))).isInstanceOf(TxnResult.MustRestart.class);
  }

  private static TxnCommand notBefore(long timestamp) {
    return new TxnCommand.Commit(Value.EMPTY, false, timestamp, Long.MAX_VALUE, List.of());
  }

  private static TxnCommand reliesOn(String key, long until) {
    return new TxnCommand.Commit(
        Value.EMPTY, false, Long.MAX_VALUE, List.of(new Check(Span.point(Key.of(key)), until)));
  }

  @Test
  void whatIsReliedOnIsCheckedByACommitThatComesLater() {
    for (String beside : List.of("a3", "b3")) {
      cluster.put("c1", "relied on");
      Session txn = cluster.begin(Isolation.SERIALIZABLE);
      long readAt = readAt(txn.say(get("a1")));
      txn.say(put("a2", "mine"));
      txn.say(put(beside, "mine"));
      read("a2");

      assertThat(txn.say(reliesOn("c1", readAt))).isInstanceOf(TxnResult.Committed.class);
      assertThat(read("a2", beside)).containsExactly("a2=mine", beside + "=mine");
    }
  }

  @Test
  void whatHasChangedSinceItWasReliedOnMakesALaterCommitLose() {
    Session txn = cluster.begin(Isolation.SNAPSHOT);
    long readAt = readAt(txn.say(get("a1")));
    txn.say(put("a2", "mine"));
    cluster.put("c1", "changed");
    read("a2");

    assertThat(txn.say(reliesOn("c1", readAt)))
        .isInstanceOfSatisfying(
            TxnResult.MustRestart.class,
            restart -> assertThat(restart.conflict().kind()).isEqualTo(Conflict.Kind.READ_CHANGED));
    assertThat(read("a2")).containsExactly("a2=-");
  }

  @Test
  void aReadThatIsNeverValidatedMayHaveChanged() {
    cluster.put("a1", "old");
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(new TxnCommand.Get(List.of(Key.of("a1")), Long.MAX_VALUE, TxnCommand.Validation.NEVER));
    txn.say(put("b1", "mine"));
    cluster.put("a1", "new");
    read("b1");
    assertThat(txn.say(commit())).isInstanceOf(TxnResult.Committed.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEndedSnapshotAdvancesButItsWritesStillConflict(boolean overwritten) {
    cluster.put("a1", "old");
    Session snapshot = cluster.begin(Isolation.SNAPSHOT);
    snapshot.say(get("a1"));
    snapshot.say(put("a1", "mine"));
    cluster.put("a2", "new");
    cluster.put(overwritten ? "a1" : "a3", "new");
    cluster.put("a4", "new");

    snapshot.say(new TxnCommand.EndSnapshot());
    snapshot.say(
        new TxnCommand.Lock(List.of(Key.of("a4")), LockMode.EXCLUSIVE, WaitPolicy.WAIT),
        TxnResult.Locked.class);
    snapshot.say(put("a2", "mine"));

    assertThat(snapshot.say(new TxnCommand.Commit(Value.EMPTY, false)))
        .isInstanceOf(overwritten ? TxnResult.MustRestart.class : TxnResult.Committed.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLockAfterTheEndOfASnapshotHidesNoConflictOfAnEarlierWrite(boolean overwritten) {
    cluster.put("a1", "old");
    Session snapshot = cluster.begin(Isolation.SNAPSHOT);
    snapshot.say(get("a1"));
    snapshot.say(put("a1", "mine"));
    cluster.put(overwritten ? "a1" : "a3", "new");
    cluster.put("a2", "new");

    snapshot.say(new TxnCommand.EndSnapshot());
    snapshot.say(
        new TxnCommand.Lock(
            List.of(Key.of("a1"), Key.of("a2")), LockMode.EXCLUSIVE, WaitPolicy.WAIT),
        TxnResult.Locked.class);
    snapshot.say(put("a1", "mine again"));
    snapshot.say(put("a2", "mine"));

    assertThat(snapshot.say(new TxnCommand.Commit(Value.EMPTY, false)))
        .isInstanceOf(overwritten ? TxnResult.MustRestart.class : TxnResult.Committed.class);
  }

  @Test
  void aSnapshotAdvancesAsFarAsItsIsolationAndItsReadsAllow() {
    cluster.put("a1", "old");
    cluster.put("a2", "old");
    Session serializable = cluster.begin(Isolation.SERIALIZABLE);
    Session snapshot = cluster.begin(Isolation.SNAPSHOT);
    Session outdated = cluster.begin(Isolation.SERIALIZABLE);
    serializable.say(get("a1"));
    snapshot.say(get("a1"));
    outdated.say(get("a2"));
    cluster.put("a2", "new");
    long now = cluster.begin(Isolation.SNAPSHOT).say(get("a2"), TxnResult.Rows.class).readAt();

    serializable.say(new TxnCommand.Advance(now));
    assertThat(serializable.say(get("a2"), TxnResult.Rows.class).readAt()).isEqualTo(now);
    snapshot.say(new TxnCommand.Advance(now));
    assertThat(snapshot.say(get("a2"), TxnResult.Rows.class).readAt()).isLessThan(now);
    assertThat(outdated.say(new TxnCommand.Advance(now))).isInstanceOf(TxnResult.MustRestart.class);
  }

  @Test
  void aValidatedReadIsCheckedUnderASnapshotToo() {
    cluster.put("a1", "old");
    Session txn = cluster.begin(Isolation.SNAPSHOT);
    txn.say(
        new TxnCommand.Get(List.of(Key.of("a1")), Long.MAX_VALUE, TxnCommand.Validation.ALWAYS));
    txn.say(put("b1", "mine"));
    cluster.put("a1", "new");
    read("b1");

    assertThat(txn.say(commit()))
        .isInstanceOfSatisfying(
            TxnResult.MustRestart.class,
            restart -> assertThat(restart.conflict().kind()).isEqualTo(Conflict.Kind.READ_CHANGED));
  }
}
