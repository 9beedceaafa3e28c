package io.halcyon.router.txn.shard;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.router.dispatch.BlockerResolver;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txnwire.TxnCodec;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves the transactions that block single operations. It pushes each blocker at its anchor,
/// which aborts the blocker if its router is dead. It then resolves the intents and locks that
/// ended transactions have left on the blocked shard.
///
/// Thread-safe; never blocks.
public final class IntentResolver implements BlockerResolver {
  private static final Logger log = LoggerFactory.getLogger(IntentResolver.class);

  /// The maximum number of blockers resolved at once. The next attempt finds the rest.
  private static final int BLOCKERS_MAX = 16;

  /// How long the anchor waits for a decision before it reports the transaction as pending.
  private static final long PUSH_WAIT_MILLIS = 10;

  private final TxnShardClient shards;

  public IntentResolver(TxnShardClient shards) {
    this.shards = shards;
  }

  /// A blocking transaction and a key that it holds.
  private record BlockingTxn(TxnRef txn, Key key) {}

  @Override
  public void resolveBlockers(int shard, Failure.Blocked blocked, Callback then) {
    List<BlockingTxn> blockers;
    try {
      blockers = blockersOf(TxnCodec.decodeResponse(blocked.by()));
    } catch (HalcyonException e) {
      log.atWarn()
          .addKeyValue("shard", shard)
          .addKeyValue("failure", e.failure().message())
          .log("a shard does not say clearly who blocks an operation");
      then.done(false);
      return;
    }
    if (blockers.isEmpty()) {
      then.done(false);
      return;
    }
    Round round = new Round(new ShardId(shard), blockers.size(), then);
    blockers.forEach(round::push);
  }

  private static List<BlockingTxn> blockersOf(Response response) {
    return switch (response) {
      case Response.Blocked blocked ->
          blocked.by().stream()
              .limit(BLOCKERS_MAX)
              .map(by -> new BlockingTxn(by.txn(), by.key()))
              .toList();
      case Response.Waiting waiting ->
          waiting.blockers().stream()
              .map(Blocker::txn)
              .limit(BLOCKERS_MAX)
              .map(txn -> new BlockingTxn(txn, waiting.key()))
              .toList();
      default ->
          throw new HalcyonException(
              new Failure.Internal("blocked by a " + response.getClass().getSimpleName()));
    };
  }

  /// The resolution of the blockers of one attempt of an operation.
  private final class Round {
    private final ShardId shard;
    private final AtomicInteger open;
    private final AtomicBoolean known = new AtomicBoolean(true);
    private final Callback then;

    Round(ShardId shard, int count, Callback then) {
      this.shard = shard;
      this.open = new AtomicInteger(count);
      this.then = then;
    }

    void push(BlockingTxn blocker) {
      TxnShardClient.Reply reply =
          new TxnShardClient.Reply() {
            @Override
            public void onResponse(Response response) {
              if (response instanceof Response.Ended ended) {
                resolve(blocker, ended.outcome());
              } else {
                done();
              }
            }

            @Override
            public void onFailure(Failure failure) {
              unknown(); // the operation's next attempt pushes again
            }
          };
      Request push = new Request.Push(blocker.txn(), 0, PUSH_WAIT_MILLIS);
      long onceOnly = shards.nowNanos();
      shards.sendToAnchor(blocker.txn().anchor(), push, onceOnly, reply);
    }

    private void resolve(BlockingTxn blocker, TxnOutcome outcome) {
      Request resolve = new Request.Resolve(blocker.txn(), List.of(blocker.key()), outcome, true);
      RingRouting routing = shards.newRouting();
      shards.send(
          shard,
          routing.epoch(resolve),
          resolve,
          new TxnShardClient.Reply() {
            @Override
            public void onResponse(Response response) {
              done();
            }

            @Override
            public void onFailure(Failure failure) {
              unknown();
            }
          });
    }

    private void unknown() {
      known.set(false);
      done();
    }

    private void done() {
      if (open.decrementAndGet() == 0) {
        then.done(known.get());
      }
    }
  }
}
