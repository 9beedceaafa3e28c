package io.halcyon.node.replica.txn;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.state.LogHandle;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.replica.state.ShardExecutor;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.entry.Ingestion;
import io.halcyon.txn.participant.Effect;
import io.halcyon.txn.record.Change;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds back the proposals of large loads while their SST files are staged
/// (docs/internals/ingestion.md).
///
/// To the participant such a proposal is in flight: its keys stay locked and its timestamp is not
/// closed, while other proposals overtake it. A load that cannot be staged goes through the log
/// unchanged. Held proposals are discarded with their participant, so they never cross a change of
/// leader or ownership.
///
/// Owned by the shard's executor.
public final class StagedLoads {
  private static final Logger log = LoggerFactory.getLogger(StagedLoads.class);

  /// @param ingestion null if the proposal carries the data itself
  private record Ready(Effect.Propose proposal, @Nullable Ingestion ingestion) {}

  private final ReplicaData data;
  private final LogHandle logHandle;
  private final ReplicaMetrics metrics;
  private final ShardExecutor executor;
  private final Executor readPool;
  private final Map<Long, Command.Load> byCall = new HashMap<>();

  /// Filled by any thread.
  private final Queue<Ready> ready = new ConcurrentLinkedQueue<>();

  public StagedLoads(
      ReplicaData data,
      LogHandle logHandle,
      ReplicaMetrics metrics,
      ShardExecutor executor,
      Executor readPool) {
    this.data = data;
    this.logHandle = logHandle;
    this.metrics = metrics;
    this.executor = executor;
    this.readPool = readPool;
  }

  /// Returns whether a command is a load to be staged.
  public static boolean appliesTo(Command command, ShardId shard) {
    return command instanceof Command.Load load && load.ingest() && !shard.equals(ShardId.SYSTEM);
  }

  /// Registers a call to the participant, and returns whether it is a load to be staged.
  boolean register(long number, ParticipantCall call) {
    if (call instanceof ParticipantCall.Write hosted
        && hosted.write().command() instanceof Command.Load load
        && appliesTo(load, data.shard())) {
      byCall.put(number, load);
      return true;
    }
    return false;
  }

  void unregister(long number) {
    if (!byCall.isEmpty()) {
      byCall.remove(number);
    }
  }

  /// Starts staging a proposal's data. Returns false if the proposal is not a load to be staged.
  boolean tryStage(Effect.Propose proposal) {
    List<Change> changes = proposal.changes();
    if (byCall.isEmpty()
        || !Lists.any(changes, StagedLoads::isData)
        || !(changes.getLast() instanceof Change.RememberRequest decided)) {
      return false;
    }
    Command.Load load = loadOf(decided.request());
    if (load == null) {
      return false;
    }
    var _ =
        CompletableFuture.completedFuture(decided.outcome().at())
            .thenComposeAsync(at -> stage(proposal, load, at), readPool)
            .exceptionally(cause -> {
              metrics.stagingFailed();
              log.atInfo()
                  .addKeyValue("shard", data.shard())
                  .addKeyValue("failure", cause.toString())
                  .log("a load could not be staged; it goes through the log");
              return new Ready(proposal, null);
            })
            .thenAccept(staged -> {
              ready.add(staged);
              executor.schedule();
            });
    return true;
  }

  private Command.@Nullable Load loadOf(RequestId request) {
    return byCall.values().stream()
        .filter(load -> load.id().equals(request))
        .findAny()
        .orElse(null);
  }

  private CompletableFuture<Ready> stage(
      Effect.Propose proposal, Command.Load load, long timestamp) {
    // The keys are in flight, so this stays true until the entry is applied.
    if (load.visible() && data.store().holdsAnyOf(load.pairs())) {
      return CompletableFuture.completedFuture(new Ready(proposal, null));
    }
    List<Change> others = proposal.changes().stream().filter(change -> !isData(change)).toList();
    var withoutData = new Effect.Propose(proposal.proposal(), others, proposal.latest());
    return logHandle
        .get()
        .stage(load.pairs(), timestamp)
        .thenApply(ingestion -> new Ready(withoutData, ingestion));
  }

  private static boolean isData(Change change) {
    return change instanceof Change.Load || change instanceof Change.PutVersion;
  }

  int readyCount() {
    return ready.size();
  }

  /// Adds the next staged file to an empty entry.
  ///
  /// @param unstaged receives the proposals that carry their data themselves
  /// @return the proposal that must follow in the same entry; null if no file is ready
  Effect.@Nullable Propose begin(EntryWriter entry, Consumer<Effect.Propose> unstaged) {
    for (Ready next = ready.poll(); next != null; next = ready.poll()) {
      Ingestion ingestion = next.ingestion();
      if (ingestion != null) {
        entry.ingest(ingestion);
        metrics.ingested(ingestion.file().bytes());
        return next.proposal();
      }
      unstaged.accept(next.proposal());
    }
    return null;
  }
}
