package io.halcyon.txn.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.record.Write;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests a router that switches to a newer ring during a statement, although no shard rejects any
/// of the statement's requests.
class MovingRingTest {
  private static final List<ShardId> SHARDS = List.of(new ShardId(1), new ShardId(2));
  private static final TxnCommand SCAN =
      new TxnCommand.Scan(new Span(Key.of("a"), Key.of("z")), 10, false);
  private static final Response EMPTY = new Response.Rows(5, List.of(), List.of());

  private static final Key MOVING = Key.of("m");

  private long version;
  private final Routing routing =
      new Routing() {
        @Override
        public ShardId shardOf(Key key) {
          return key.equals(MOVING) && version > 0 ? SHARDS.getLast() : SHARDS.getFirst();
        }

        @Override
        public long ringEpoch() {
          return version;
        }

        @Override
        public List<ShardId> shardsOf(Span span) {
          return SHARDS;
        }

        @Override
        public long version() {
          return version;
        }
      };
  private final Coordinator txn =
      new Coordinator(
          CoordinatorConfig.DEFAULT,
          routing,
          new Coordinator.Start(new RequestId(1, 1, 1), 1, null, Isolation.SERIALIZABLE, 0),
          0);
  private final Deque<Effect> effects = new ArrayDeque<>();

  private void say(TxnCommand command) {
    effects.clear();
    effects.addAll(txn.step(new Input.CommandReceived(command), 0));
  }

  private void answer(Response response) {
    Effect.Send send = (Effect.Send) effects.remove();
    effects.addAll(txn.step(new Input.ResponseReceived(send.call(), response), 0));
  }

  private void assertAllAreAskedAgain(Class<? extends Request> kind) {
    assertThat(effects)
        .hasSameSizeAs(SHARDS)
        .allMatch(effect -> effect instanceof Effect.Send send && kind.isInstance(send.request()));
  }

  @Test
  void aRangeIsNotPutTogetherFromPartsOfTwoRings() {
    say(SCAN);
    answer(EMPTY);
    version++;
    answer(EMPTY);

    assertAllAreAskedAgain(Request.Read.class);
  }

  @Test
  void heartbeatsAndTheReleaseFollowALockToItsNewShard() {
    List<Key> keys = List.of(Key.of("a"), MOVING);
    say(new TxnCommand.Lock(keys, LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT));
    List<Row> rows = keys.stream().map(key -> new Row(key, Version.ABSENT)).toList();
    answer(new Response.Locked(5, rows, List.of(), List.of(), 7));
    version++;

    assertThat(shardsAsked(txn.step(new Input.Tick(), 1_000))).isEqualTo(SHARDS);
    assertThat(shardsAsked(txn.step(new Input.CommandReceived(new TxnCommand.Rollback()), 1_000)))
        .isEqualTo(SHARDS);
  }

  @Test
  void heartbeatsFollowAnInheritedLockToItsNewShard() {
    List<Key> keys = List.of(Key.of("a"), MOVING);
    say(new TxnCommand.Lock(keys, LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT));
    List<Row> rows = keys.stream().map(key -> new Row(key, Version.ABSENT)).toList();
    answer(new Response.Locked(5, rows, List.of(), List.of(), 7));
    say(new TxnCommand.Restart());
    version++;

    assertThat(shardsAsked(txn.step(new Input.Tick(), 1_000))).isEqualTo(SHARDS);
  }

  private TxnRef splitUnderACommit() {
    say(TestCommands.put("a", "x"));
    say(TestCommands.put("m", "y"));
    say(FakeCluster.commit());
    Effect.Send commit = (Effect.Send) effects.remove();
    version++;
    effects.addAll(txn.step(new Input.RequestFailed(commit.call()), 0));
    return ((Request.CommitOnePhase) commit.request()).txn();
  }

  private Request asked() {
    return ((Effect.Send) effects.element()).request();
  }

  @Test
  void anUndecidedCommitWhoseKeysWereSeparatedGoesOnInTwoPhases() {
    TxnRef ref = splitUnderACommit();
    assertThat(asked()).isEqualTo(new Request.Status(ref));

    answer(new Response.NotDecided());
    assertThat(((Request.Prepare) asked()).writes()).extracting(Write::key).containsExactly(MOVING);
    answer(new Response.Prepared(9));

    assertThat(((Request.Commit) asked()).writes())
        .extracting(Write::key)
        .containsExactly(Key.of("a"));
  }

  @Test
  void aDecidedOneIsNotWrittenAgain() {
    answer(new Response.Ended(splitUnderACommit(), new TxnOutcome.Committed(9), null));

    assertThat(effects)
        .singleElement()
        .isInstanceOfSatisfying(
            Effect.ReturnResult.class,
            told -> assertThat(told.result()).isInstanceOf(TxnResult.Committed.class));
  }

  @Test
  void aReleaseThatASplitOvertakesReachesTheChild() {
    say(new TxnCommand.Lock(List.of(MOVING), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT));
    answer(
        new Response.Locked(5, List.of(new Row(MOVING, Version.ABSENT)), List.of(), List.of(), 7));
    say(new TxnCommand.Rollback());
    version++;

    answer(new Response.Done());

    assertThat(shardsAsked(List.copyOf(effects))).contains(SHARDS.getLast());
  }

  private static List<ShardId> shardsAsked(List<Effect> effects) {
    return effects.stream()
        .filter(Effect.Send.class::isInstance)
        .map(effect -> ((Effect.Send) effect).shard())
        .toList();
  }

  @Test
  void norIsItFoundUnchangedBySuch() {
    say(SCAN);
    answer(EMPTY);
    answer(EMPTY);
    say(TestCommands.put("b", "x"));
    say(FakeCluster.commit());
    answer(new Response.MustMove(9));
    answer(new Response.Done());
    version++;
    answer(new Response.Done());

    assertAllAreAskedAgain(Request.Refresh.class);
  }
}
