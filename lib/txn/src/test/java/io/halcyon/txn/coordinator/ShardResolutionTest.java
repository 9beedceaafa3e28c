package io.halcyon.txn.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The requests of a commit with intent batches. A key's first letter names its shard, and the
/// anchor is on shard 1.
class ShardResolutionTest {
  private static final Response DONE = new Response.Done();

  private long epoch = 1;
  private List<Integer> ring = List.of(1, 2, 3, 4);
  private long millis;
  private final Routing routing =
      new Routing() {
        @Override
        public ShardId shardOf(Key key) {
          return new ShardId(key.bytes()[0] - 'a' + 1);
        }

        @Override
        public List<ShardId> shardsOf(Span span) {
          return ring.stream().map(ShardId::new).toList();
        }

        @Override
        public long ringEpoch() {
          return epoch;
        }
      };
  private final Coordinator txn =
      new Coordinator(
          CoordinatorConfig.DEFAULT,
          routing,
          new Coordinator.Start(new RequestId(1, 1, 1), 1, null, Isolation.SERIALIZABLE, 0),
          0);
  private final List<Effect.Send> pending = new ArrayList<>();

  private void step(Input input) {
    for (Effect effect : txn.step(input, millis)) {
      if (effect instanceof Effect.Send send) {
        pending.add(send);
      }
    }
  }

  /// Writes one key on shards 1 and 3 and some on shard 2, and begins the commit.
  private void commit(int keys) {
    Stream.concat(
            Stream.of("a", "c"), Stream.iterate(0, i -> i < keys, i -> i + 1).map(i -> "b" + i))
        .forEach(key -> step(new Input.CommandReceived(TestCommands.put(key, "x"))));
    step(new Input.CommandReceived(FakeCluster.commit()));
  }

  private void decide() {
    while (pending.getFirst().request() instanceof Request.Prepare) {
      step(new Input.ResponseReceived(pending.removeFirst().call(), new Response.Prepared(9)));
    }
    Request.Commit commit = (Request.Commit) pending.getFirst().request();
    answer(1, new Response.Ended(commit.txn(), new TxnOutcome.Committed(9), null));
  }

  private long take(int shard) {
    Effect.Send first =
        pending.stream().filter(send -> send.shard().value() == shard).findFirst().orElseThrow();
    pending.remove(first);
    return first.call();
  }

  private void answer(int shard, Response response) {
    step(new Input.ResponseReceived(take(shard), response));
  }

  private List<String> pending() {
    return pending.stream()
        .map(send -> send.request().getClass().getSimpleName() + " " + send.shard().value())
        .toList();
  }

  private Stream<Boolean> batched() {
    return pending.stream().map(send -> ((Request.Prepare) send.request()).batched());
  }

  @Test
  void aHundredWritesOnOneShardMakeAllPreparesBatched() {
    commit(100);

    assertThat(batched()).containsExactly(true, true);
  }

  @Test
  void fewerWritesAreResolvedByKey() {
    commit(99);
    assertThat(batched()).containsExactly(false, false);
    decide();

    assertThat(pending()).containsExactly("Resolve 2", "Resolve 3");
  }

  @Test
  void theRecordStaysUntilEachShardHasAnsweredItsOneRequest() {
    commit(5_000);
    decide();
    assertThat(pending()).containsExactly("ResolveAll 2", "ResolveAll 3");

    answer(3, DONE);
    for (int minute = 0; minute < 30; minute++) {
      millis += 60_000;
      step(new Input.Tick());
      answer(2, new Response.Resolving());
      assertThat(pending()).containsExactly("ResolveAll 2");
    }
    answer(2, DONE);

    assertThat(pending()).containsExactly("Forget 1");
  }

  @Test
  void allShardsAreAskedIfTheRingHasChangedSinceTheFirstPrepare() {
    commit(100);
    epoch++;
    decide();

    assertThat(pending())
        .containsExactly("ResolveAll 1", "ResolveAll 2", "ResolveAll 3", "ResolveAll 4");
  }

  @Test
  void answersUnderTwoRingsDoNotAddUp() {
    commit(100);
    decide();
    answer(2, DONE);
    epoch++;
    ring = List.of(1, 2);

    step(new Input.RequestFailed(take(3)));
    millis += 100;
    step(new Input.Tick());

    assertThat(pending()).containsExactly("ResolveAll 1", "ResolveAll 2");
    answer(1, DONE);
    answer(2, DONE);
    assertThat(pending()).containsExactly("Forget 1");
  }

  @Test
  void aConflictRemovesTheBatchesWithoutNamingTheirKeys() {
    commit(5_000);
    answer(3, new Response.WriteConflict(Key.of("c"), 5, null));

    assertThat(pending())
        .filteredOn(request -> !request.startsWith("Prepare"))
        .containsExactly("Release 1", "ResolveAll 2", "ResolveAll 3");
  }
}
