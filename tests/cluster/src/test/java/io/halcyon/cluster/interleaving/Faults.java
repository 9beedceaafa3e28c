package io.halcyon.cluster.interleaving;

import io.halcyon.cluster.Message;
import io.halcyon.cluster.ShardCall;
import io.halcyon.cluster.TestCluster;
import io.halcyon.txn.participant.Request;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Delays each message, which decides their order. Between [#begin] and [#end] it also loses
/// messages and changes leaders. Owned by the thread whose turn it is.
final class Faults {
  /// The lifetime of transactions in a run whose shards fall silent.
  static final Duration LIFETIME = Duration.ofSeconds(3);

  private static final long MILLI = 1_000_000;
  private static final Predicate<ShardCall> COMMIT =
      ShardCall.of(Request.CommitOnePhase.class).or(ShardCall.of(Request.Commit.class));

  private final TestCluster cluster;
  private final Scheduler scheduler;
  private final Trace trace;
  private final RandomGenerator random;
  private boolean active;
  private int silencesLeft;
  private int silentShard;
  private long silentUntilNanos;

  Faults(TestCluster cluster, Scheduler scheduler, Trace trace, RandomGenerator random) {
    this.cluster = cluster;
    this.scheduler = scheduler;
    this.trace = trace;
    this.random = random;
    cluster.network().carryBy(request -> carry(request, false), response -> carry(response, true));
  }

  /// Returns a time that is mostly short, and at times long enough for a whole transaction.
  static long delayNanos(RandomGenerator random) {
    return random.nextLong(1, random.nextInt(12) == 0 ? 20 * MILLI : MILLI);
  }

  /// @param silences how often a shard loses all responses from a commit's on, for longer than
  ///   [#LIFETIME]
  void begin(int silences) {
    active = true;
    silencesLeft = silences;
    var _ = scheduler.start(Thread.ofVirtual().name("leaders"), this::changeLeaders);
  }

  void end() {
    active = false;
  }

  private void carry(Message message, boolean isResponse) {
    if (!scheduler.isInControl()) {
      message.deliver();
      return;
    }
    boolean lost =
        active && ((isResponse && isSilenced(message.call())) || random.nextInt(50) == 0);
    scheduler.after(
        delayNanos(random),
        () -> {
          trace.add((lost ? "lost " : "") + (isResponse ? "response to " : "") + message.call());
          if (lost) {
            message.drop();
          } else {
            message.deliver();
          }
        });
  }

  private boolean isSilenced(ShardCall call) {
    long now = scheduler.nowNanos();
    if (now >= silentUntilNanos
        && silencesLeft > 0
        && COMMIT.test(call)
        && random.nextInt(6) == 0) {
      silencesLeft--;
      silentShard = call.shard();
      silentUntilNanos = now + LIFETIME.toNanos() + 500 * MILLI;
    }
    return now < silentUntilNanos && call.shard() == silentShard;
  }

  private void changeLeaders() {
    // Clients pause after each change, so an unlimited number could keep them from finishing.
    for (int changes = random.nextInt(6); changes > 0; changes--) {
      scheduler.sleep(random.nextLong(300 * MILLI));
      if (!active) {
        return;
      }
      int shard = random.nextInt(cluster.shards()) + 1;
      if (random.nextBoolean()) {
        trace.add("shard " + shard + " fails over");
        cluster.failOver(shard);
      } else {
        trace.add("the leader of shard " + shard + " moves");
        cluster.moveLeader(shard);
      }
    }
  }
}
