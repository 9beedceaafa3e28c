package io.halcyon.node.replica;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves the intents that a dead router has left on keys that nobody asks for. They would hold
/// back the shard's resolved timestamp and use up the node's {@link HeldKeys} for ever.
///
/// It does what a blocked reader does: it pushes the transaction at its anchor, which aborts it if
/// its coordinator is silent, and resolves the intents once the outcome is known. The push moves no
/// timestamp, so a live transaction does not notice it.
///
/// Stateless; {@link #sweep} blocks.
public final class IntentSweeper {
  private static final Logger log = LoggerFactory.getLogger(IntentSweeper.class);

  /// Twice the anchor's heartbeat timeout: nobody waits for these keys, so a router that is merely
  /// slow gets more time than a blocked reader would give it.
  private static final Duration SILENCE =
      Duration.ofMillis(2 * ParticipantConfig.DEFAULT.heartbeatTimeoutMillis());

  private static final int BATCH_KEYS = 1_000;
  private static final int BATCH_BYTES = 256 << 10;

  /// Reaches the leaders of shards.
  public interface Leaders {
    /// Sends a request to the leader of the shard that owns `key`, and waits for the answer.
    ///
    /// @throws HalcyonException if there is none in time
    Response ask(Key key, Request request);
  }

  private IntentSweeper() {}

  /// Returns whether a replica leads and has intents of a silent coordinator; cheap.
  public static boolean isNeeded(Replica replica, long nowNanos) {
    return !silent(replica, nowNanos).isEmpty();
  }

  private static List<IntentHolder> silent(Replica replica, long nowNanos) {
    return Lists.filter(
        replica.intentHolders(), holder -> holder.silence(nowNanos).compareTo(SILENCE) >= 0);
  }

  /// Resolves the intents of silent coordinators whose transactions have ended. What fails is left
  /// to the next call.
  public static void sweep(Replica replica, Leaders leaders, long nowNanos) {
    try {
      Map<TxnRef, Batch> ended = new HashMap<>();
      for (IntentHolder holder : silent(replica, nowNanos)) {
        TxnOutcome outcome = outcome(leaders, holder.txn());
        if (outcome != null) {
          ended.put(holder.txn(), new Batch(leaders, holder.txn(), outcome));
        }
      }
      if (!ended.isEmpty()) {
        resolve(replica, ended);
      }
    } catch (HalcyonException e) {
      postponed(e);
    }
  }

  /// Returns null if the transaction is pending or its anchor does not answer; that must not hold
  /// up the transactions of other anchors.
  private static @Nullable TxnOutcome outcome(Leaders leaders, TxnRef txn) {
    try {
      return leaders.ask(txn.anchor(), new Request.Push(txn, 0, 0)) instanceof Response.Ended ended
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

  private static void resolve(Replica replica, Map<TxnRef, Batch> ended) {
    replica
        .shardState()
        .allIntents()
        .forEach(intent -> {
          Batch batch = ended.get(intent.txn());
          if (batch != null) {
            batch.add(intent.key());
          }
        });
    ended.values().forEach(Batch::flush);
    log.atInfo()
        .addKeyValue("shard", replica.shard())
        .addKeyValue("transactions", ended.size())
        .addKeyValue("intents", ended.values().stream().mapToLong(batch -> batch.resolved).sum())
        .log("abandoned intents resolved");
  }

  /// Keys of one transaction that are resolved together.
  private static final class Batch {
    private final Leaders leaders;
    private final TxnRef txn;
    private final TxnOutcome outcome;
    private final List<Key> keys = new ArrayList<>();
    private int bytes;
    private long resolved;

    Batch(Leaders leaders, TxnRef txn, TxnOutcome outcome) {
      this.leaders = leaders;
      this.txn = txn;
      this.outcome = outcome;
    }

    void add(Key key) {
      keys.add(key);
      bytes += key.bytes().length;
      if (keys.size() >= BATCH_KEYS || bytes >= BATCH_BYTES) {
        flush();
      }
    }

    void flush() {
      if (!keys.isEmpty()) {
        var _ = leaders.ask(keys.getFirst(), new Request.Resolve(txn, keys, outcome, true));
        resolved += keys.size();
        keys.clear();
        bytes = 0;
      }
    }
  }
}
