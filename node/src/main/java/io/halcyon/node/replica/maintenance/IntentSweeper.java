package io.halcyon.node.replica.maintenance;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.txn.participant.IntentHolder;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves the intents that a dead router has left on keys that no request touches. They would
/// hold back the shard's resolved timestamp and use up the node's `LockMemoryLimiter` limit
/// forever.
///
/// It acts like a blocked reader: it pushes the transaction at its anchor, which aborts it if its
/// coordinator is silent, and resolves the intents once the outcome is known. The push moves no
/// timestamp, so a live transaction does not notice it.
///
/// Thread-safe; {@link #sweep} blocks.
public final class IntentSweeper {
  private static final Logger log = LoggerFactory.getLogger(IntentSweeper.class);

  /// Twice the anchor's heartbeat timeout. No request waits for these keys, so a router that is
  /// merely slow gets more time than a blocked reader would give it.
  private static final Duration SILENCE =
      Duration.ofMillis(2 * ParticipantConfig.DEFAULT.heartbeatTimeoutMillis());

  private static final int BATCH_KEYS = 1_000;
  private static final int BATCH_BYTES = 256 << 10;

  /// Sends requests to the leaders of shards.
  public interface Leaders {
    /// Sends a request to the leader of the shard that owns `key`, and waits for the response.
    ///
    /// @throws HalcyonException if no response arrives in time
    Response send(Key key, Request request);
  }

  private final ShardId shard;
  private final CurrentParticipant participant;

  public IntentSweeper(ShardId shard, CurrentParticipant participant) {
    this.shard = shard;
    this.participant = participant;
  }

  /// Returns whether the replica leads and has intents of a silent coordinator; cheap.
  public boolean isNeeded(long nowNanos) {
    return !silent(nowNanos).isEmpty();
  }

  private List<IntentHolder> silent(long nowNanos) {
    return Lists.filter(
        participant.intentHolders(),
        holder -> nowNanos / 1_000_000 - holder.heartbeatMillis() >= SILENCE.toMillis());
  }

  /// Resolves the intents of silent coordinators whose transactions have ended. Failures are left
  /// to the next call.
  public void sweep(Leaders leaders, long nowNanos) {
    try {

      for (IntentHolder holder : silent(nowNanos)) {
        TxnOutcome outcome = outcome(leaders, holder.txn());
        if (outcome != null) {
          resolve(leaders, holder, outcome);
        }
      }

    } catch (HalcyonException e) {
      postponed(e);
    }
  }

  /// Returns a transaction's outcome. Returns null if it is pending or its anchor does not respond,
  /// which must not delay the transactions of other anchors.
  private static @Nullable TxnOutcome outcome(Leaders leaders, TxnRef txn) {
    try {
      return leaders.send(txn.anchor(), new Request.Push(txn, 0, 0)) instanceof Response.Ended ended
          ? ended.outcome()
          : null;
    } catch (HalcyonException e) {
      postponed(e);
      return null;
    }
  }

  private static void postponed(HalcyonException e) {
    log.atDebug().addKeyValue("failure", e.failure().message()).log("sweep of intents postponed");
  }

  /// Resolves a transaction's intents. If it has batches, the participant needs only the outcome.
  private void resolve(Leaders leaders, IntentHolder holder, TxnOutcome outcome) {
    IntentIndex index = participant.intentIndex();
    if (index == null) {
      return;
    }
    TxnId txn = holder.txn().id();
    boolean known = index.isDecided(txn);
    boolean batched = index.decided(txn, outcome);
    List<Key> keys = batched ? List.of() : index.unbatchedKeys(txn);
    int from = 0;
    int bytes = 0;
    for (int to = 1; to <= keys.size(); to++) {
      bytes += keys.get(to - 1).bytes().length;
      if (to == keys.size() || to - from == BATCH_KEYS || bytes >= BATCH_BYTES) {
        var _ =
            leaders.send(
                keys.get(from),
                new Request.Resolve(holder.txn(), keys.subList(from, to), outcome, true));
        from = to;
        bytes = 0;
      }
    }
    if (batched ? !known : !keys.isEmpty()) {
      log.atInfo()
          .addKeyValue("shard", shard)
          .addKeyValue("txn", holder.txn().id())
          .addKeyValue("intents", holder.intents())
          .log("resolving abandoned intents");
    }
  }
}
