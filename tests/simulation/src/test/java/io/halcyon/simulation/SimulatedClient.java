package io.halcyon.simulation;

import io.halcyon.core.id.ShardId;
import io.halcyon.simulation.ClientRequest.Kind;
import io.halcyon.simulation.History.Invocation;
import io.halcyon.simulation.LogEntry.Outcome;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client that runs one operation at a time, and retries it with the same id until it gets a
/// response.
///
/// It carries no timestamps, because real-time order must hold for clients that share no clock.
final class SimulatedClient {
  private static final List<Kind> KINDS = List.of(Kind.values());

  private final SimulatedCluster cluster;
  private final int number;
  private final SimulatedProcess process = new SimulatedProcess();
  private long operations;
  private long attempts;
  private long lastSeen;
  private boolean stopped;
  private boolean probing;
  private @Nullable Invocation current;

  SimulatedClient(SimulatedCluster cluster, int number) {
    this.cluster = cluster;
    this.number = number;
  }

  void start() {
    cluster.scheduler().after(cluster.scheduler().between(100, 500), process, this::next);
  }

  /// Finishes the operation in progress and starts no other.
  void stop() {
    stopped = true;
  }

  /// Sends one operation without retries. A refusal is a violation.
  void probe(Kind kind, String key) {
    stopped = true;
    probing = true;
    invoke(kind, key);
  }

  @Nullable Invocation waitingFor() {
    return current;
  }

  private void next() {
    if (stopped) {
      return;
    }
    RandomGenerator random = cluster.scheduler().random();
    Kind kind = KINDS.get(random.nextInt(KINDS.size()));
    invoke(kind, SimulatedCluster.KEYS.get(random.nextInt(SimulatedCluster.KEYS.size())));
  }

  private void invoke(Kind kind, String key) {
    RandomGenerator random = cluster.scheduler().random();
    operations++;
    long id = number * 1_000_000L + operations;
    // Small values recur, so that a late attempt may match a value that an earlier attempt did not.
    long value = random.nextBoolean() ? random.nextInt(3) : id * 1_000;
    long expected = random.nextBoolean() ? random.nextInt(3) : lastSeen;
    Invocation invocation =
        new Invocation(
            id,
            kind,
            key,
            value,
            expected,
            new History.Began(cluster.scheduler().now(), cluster.oracle().shownMax()));
    cluster.oracle().history().invoked(invocation);
    current = invocation;
    attempt(invocation);
  }

  private void attempt(Invocation invocation) {
    if (!invocation.equals(current)) {
      return;
    }
    attempts++;
    long attempt = attempts;
    ShardId shard = SimulatedCluster.shardOf(invocation.key());
    ClientRequest request =
        new ClientRequest(
            invocation.id(),
            invocation.kind(),
            invocation.key(),
            invocation.value(),
            invocation.expected(),
            outcome ->
                cluster.network().send(process, () -> onResponse(invocation, attempt, outcome)));
    cluster
        .network()
        .send(
            cluster.machine(cluster.route(shard)),
            node -> {
              DataReplica replica = node.replica(shard);
              if (replica == null) {
                request.refuse();
              } else {
                replica.handle(request);
              }
            });
    cluster
        .scheduler()
        .after(cluster.scheduler().between(30, 200), process, () -> retry(invocation, attempt));
  }

  private void retry(Invocation invocation, long attempt) {
    if (!probing && invocation.equals(current) && attempts == attempt) {
      attempt(invocation);
    }
  }

  private void onResponse(Invocation invocation, long attempt, @Nullable Outcome outcome) {
    if (!invocation.equals(current)) {
      return;
    }
    if (outcome == null) {
      if (probing) {
        throw LivenessCheck.violation("a probe was refused: " + invocation);
      }
      cluster
          .scheduler()
          .after(cluster.scheduler().between(1, 20), process, () -> retry(invocation, attempt));
      return;
    }
    current = null;
    lastSeen = outcome.answer();
    cluster.oracle().history().completed(invocation, outcome, cluster.scheduler().now());
    cluster.scheduler().after(cluster.scheduler().between(0, 15), process, this::next);
  }
}
