package io.halcyon.txn.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The router turns to a newer ring while a statement is under way, none of whose calls is refused.
class MovingRingTest {
  private static final List<ShardId> SHARDS = List.of(new ShardId(1), new ShardId(2));
  private static final Statement SCAN =
      new Statement.Scan(new Span(Key.of("a"), Key.of("z")), 10, false);
  private static final Response EMPTY = new Response.Rows(5, List.of(), List.of());

  private long version;
  private final Routing routing =
      new Routing() {
        @Override
        public ShardId shardOf(Key key) {
          return SHARDS.getFirst();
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

  private void say(Statement statement) {
    effects.clear();
    effects.addAll(txn.step(new Input.Said(statement), 0));
  }

  private void answer(Response response) {
    Effect.Send send = (Effect.Send) effects.remove();
    effects.addAll(txn.step(new Input.Answered(send.call(), response), 0));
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
  void norIsItFoundUnchangedBySuch() {
    say(SCAN);
    answer(EMPTY);
    answer(EMPTY);
    say(Said.put("b", "x"));
    say(FakeCluster.commit());
    answer(new Response.MustMove(9));
    answer(new Response.Done());
    version++;
    answer(new Response.Done());

    assertAllAreAskedAgain(Request.Refresh.class);
  }
}
