package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.rows;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static io.halcyon.txn.fake.FakeCluster.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Keys that a transaction inserts or patches without asking
/// (docs/internals/two-phase-commit.md#blind-writes).
class UnreadKeysTest {
  private final FakeCluster cluster = new FakeCluster();

  private Session inserting(Isolation isolation, String... keys) {
    Session txn = cluster.begin(isolation);
    txn.say(
        new TxnCommand.AssumeAbsent(Stream.of(keys).map(Key::of).toList()), TxnResult.Done.class);
    Stream.of(keys).forEach(key -> txn.say(put(key, "new")));
    return txn;
  }

  private void delete(String key) {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(new TxnCommand.Put(Key.of(key), null));
    txn.say(commit(), TxnResult.Committed.class);
  }

  private List<String> stored(String... keys) {
    return rows(cluster.begin(Isolation.SERIALIZABLE).say(get(keys)));
  }

  @ParameterizedTest
  @EnumSource(Isolation.class)
  void oneRequestInsertsAKeyThatNeverWasOrIsNoMore(Isolation isolation) {
    cluster.put("a2", "old");
    delete("a2");
    Session txn = inserting(isolation, "a1", "a2");
    txn.say(commit(), TxnResult.Committed.class);
    assertThat(txn.sentInAll()).isOne();
    assertThat(stored("a1", "a2")).containsExactly("a1=new", "a2=new");
  }

  @ParameterizedTest
  @CsvSource({"a1, a2, a2", "a1, b1, a1", "a1, b1, b1"})
  void aKeyThatIsTakenFailsTheCommitInWhicheverPhase(String first, String second, String taken) {
    cluster.put(taken, "old");
    Session txn = inserting(Isolation.READ_COMMITTED, first, second);
    assertThat(txn.say(commit(), TxnResult.MustRestart.class).conflict().key())
        .isEqualTo(Key.of(taken));
    assertThat(stored(first, second))
        .contains(taken + "=old")
        .noneMatch(row -> row.endsWith("new"));
    assertThat(cluster.intentCount()).isZero();
  }

  /// The key may be deleted before a copy of the commit arrives.
  @Test
  void theLoserHasItsAbortRecorded() {
    cluster.put("a1", "old");
    Session txn = inserting(Isolation.SERIALIZABLE, "a1");
    txn.say(commit(), TxnResult.MustRestart.class);
    assertThat(txn.sent(Request.Abort.class)).isOne();
  }

  @Test
  void whatWasReadOfTheKeyBeforeIsStillValidated() {
    cluster.put("a1", "old");
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    assertThat(rows(txn.say(get("a1")))).containsExactly("a1=old");
    delete("a1");
    txn.say(new TxnCommand.AssumeAbsent(List.of(Key.of("a1"))));
    txn.say(put("a1", "new"));
    txn.say(commit(), TxnResult.MustRestart.class);
  }

  @Test
  void theNextAttemptPresumesNothing() {
    cluster.put("a1", "old");
    Session txn = inserting(Isolation.SERIALIZABLE, "a1");
    txn.say(commit(), TxnResult.MustRestart.class);
    txn.say(new TxnCommand.Restart());
    txn.say(put("a1", "over"));
    txn.say(commit(), TxnResult.Committed.class);
    assertThat(stored("a1")).containsExactly("a1=over");
  }

  private Session patching(String key, @Nullable String patch, String... others) {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    Stream.of(others).forEach(other -> txn.say(put(other, "new")));
    txn.say(
        new TxnCommand.Patch(Key.of(key), patch == null ? null : value(patch)),
        TxnResult.Done.class);
    return txn;
  }

  @Test
  void aPatchIsOfWhatIsThereAtItsCommit() {
    cluster.put("a1", "old");
    Session first = patching("a1", "+1");
    patching("a1", "+2").say(commit(), TxnResult.Committed.class);
    first.say(commit(), TxnResult.Committed.class);
    assertThat(first.sentInAll()).isOne();
    assertThat(stored("a1")).containsExactly("a1=old+2+1");
    patching("a1", null).say(commit(), TxnResult.Committed.class);
    assertThat(stored("a1")).containsExactly("a1=-");
  }

  @Test
  void soItIsInAnIntent() {
    cluster.put("b1", "old");
    patching("b1", "+1", "a1").say(commit(), TxnResult.Committed.class);
    assertThat(stored("a1", "b1")).containsExactly("a1=new", "b1=old+1");
  }

  @Test
  void aPatchOfNothingOrOneThatDoesNotFitLoses() {
    patching("a1", "+1").say(commit(), TxnResult.MustRestart.class);
    patching("a3", null).say(commit(), TxnResult.MustRestart.class);
    cluster.put("a2", "old");
    patching("a2", "").say(commit(), TxnResult.MustRestart.class);
    assertThat(stored("a1", "a2")).containsExactly("a1=-", "a2=old");
  }

  @Test
  void nobodyTakesAPatchForAValue() {
    assertThatIllegalStateException().isThrownBy(() -> patching("a1", "+1").say(get("a1")));
    assertThatIllegalStateException().isThrownBy(() -> patching("a1", "+1", "a1"));
  }
}
