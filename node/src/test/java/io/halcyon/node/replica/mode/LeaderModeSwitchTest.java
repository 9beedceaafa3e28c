package io.halcyon.node.replica.mode;

import static io.halcyon.node.testing.Requests.get;
import static io.halcyon.node.testing.Requests.put;
import static io.halcyon.node.testing.Transactions.commitOnePhase;
import static io.halcyon.node.testing.Transactions.lock;
import static io.halcyon.node.testing.Transactions.set;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.node.replica.host.ReplicaInternals;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.TxnAnswer;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.TxnOutcome;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The transitions of {@link LeaderModes}, in an assembled replica.
class LeaderModeSwitchTest {
  private static final long IDLE_MILLIS = 12_000;

  @TempDir Path directory;

  @Test
  void eachModeSeesTheWritesOfTheOtherAcrossRepeatedSwitches() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      LeaderModes modes = ReplicaInternals.modes(shard.replica(1));
      for (int round = 0; round < 2; round++) {
        shard.write(1, put("plain", "p" + round));
        assertThat(modes.current()).isInstanceOf(PlainMode.class);

        shard.transact(1, commitOnePhase(txn("txn"), set("txn", "t" + round)));
        assertThat(modes.current()).isInstanceOf(ParticipantMode.class);
        assertThat(shard.read(1, get("plain")).value()).isEqualTo("p" + round);

        shard.elapse(IDLE_MILLIS);
        assertThat(shard.read(1, get("txn")).value()).isEqualTo("t" + round);
        assertThat(modes.current()).isInstanceOf(PlainMode.class);
      }
    }
  }

  @Test
  void theParticipantStartsOnlyAfterThePlainEntriesInFlightAreApplied() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      LeaderModes modes = ReplicaInternals.modes(shard.replica(1));
      shard.submit(1, put("a", "1"));
      shard.evaluate();

      TxnAnswer commit = shard.ask(1, commitOnePhase(txn("a"), set("a", "2")));
      shard.evaluate();
      assertThat(modes.current()).isInstanceOf(PlainMode.class);

      shard.settle();
      assertThat(modes.current()).isInstanceOf(ParticipantMode.class);
      assertThat(commit.as(Response.Ended.class).outcome())
          .isInstanceOf(TxnOutcome.Committed.class);
      assertThat(shard.read(1, get("a")).value()).isEqualTo("2");
    }
  }

  @Test
  void theEndOfTheTermStopsTheParticipant() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.transact(1, lock(txn("a"), "a"));
      assertThat(ReplicaInternals.modes(shard.replica(1)).current().hasLocks()).isTrue();

      shard.lead(2);

      assertThat(ReplicaInternals.modes(shard.replica(1)).current()).isInstanceOf(PlainMode.class);
    }
  }

  @Test
  void illegalTransitionsFromPlainModeThrow() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      LeaderModes modes = ReplicaInternals.modes(shard.replica(1));
      var leader = new LeaderState(shard.replica(1).leaderTerm(), 0);
      leader.begin(new InFlightEntry(1, 0));

      assertIllegal(() -> modes.transitionToPlain(leader), "already in plain mode");
      assertIllegal(
          () -> modes.stopParticipant(new Failure.Unavailable("closed")), "already in plain mode");
      assertIllegal(
          () -> modes.transitionToParticipant(leader, LockTable.seeded(1)),
          "an entry is in flight");
      assertThat(modes.current()).isInstanceOf(PlainMode.class);
    }
  }

  @Test
  void illegalTransitionsFromParticipantModeThrow() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      shard.transact(1, lock(txn("a"), "a"));
      LeaderModes modes = ReplicaInternals.modes(shard.replica(1));
      LeaderMode running = modes.current();
      var leader = new LeaderState(shard.replica(1).leaderTerm(), 0);

      assertIllegal(
          () -> modes.transitionToParticipant(leader, LockTable.seeded(1)), "already running");
      assertIllegal(() -> modes.transitionToPlain(leader), "transactions still use");
      assertThat(modes.current()).isSameAs(running);
    }
  }

  private static void assertIllegal(Runnable transition, String reason) {
    assertThatThrownBy(transition::run)
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining(reason);
  }
}
