package io.halcyon.simulation;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.PushResult;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Applies the coordinator's mutations by intercepting its messages.
final class TxnMutants {
  private final TxnSimulationContext context;
  private final TxnDriver driver;

  TxnMutants(TxnSimulationContext context, TxnDriver driver) {
    this.context = context;
    this.driver = driver;
  }

  private boolean trustsLocks() {
    return context.hasMutation(TxnMutation.TRUST_LOCKS)
        && driver.isolation() == Isolation.READ_COMMITTED;
  }

  Request rewritten(Request request) {
    return switch (request) {
      case Request.Prepare prepare ->
          new Request.Prepare(
              prepare.txn(), writes(prepare.writes()), prepare.atLeast(), prepare.batched());
      case Request.CommitOnePhase commit -> {
        boolean blind = context.hasMutation(TxnMutation.SKIP_ONE_PHASE_CHECKS) || trustsLocks();
        yield new Request.CommitOnePhase(
            commit.txn(),
            writes(commit.writes()),
            blind ? List.of() : checks(commit.checks()),
            commit.atLeast(),
            commit.mayMove(),
            commit.answer(),
            commit.known(),
            context.hasMutation(TxnMutation.COMMIT_TOO_LATE) ? Long.MAX_VALUE : commit.notAfter());
      }
      case Request.Commit commit ->
          new Request.Commit(
              commit.txn(),
              commit.at(),
              context.hasMutation(TxnMutation.DECISION_PASSES_READS)
                  ? Long.MAX_VALUE
                  : commit.notAfter(),
              commit.answer(),
              writes(commit.writes()));
      case Request.Read read when context.hasMutation(TxnMutation.PUSH_COUNTS_FOR_LATER_READS) -> {
        driver.learn(read.known());
        yield new Request.Read(
            read.reader(),
            read.readAt(),
            read.spans(),
            read.limit(),
            read.reverse(),
            believed(),
            read.limitEach());
      }
      case Request.Refresh refresh
          when context.hasMutation(TxnMutation.PUSH_COUNTS_FOR_LATER_READS) -> {
        driver.learn(refresh.known());
        yield new Request.Refresh(refresh.txn(), refresh.checks(), refresh.upTo(), believed());
      }
      case Request.Refresh refresh when context.hasMutation(TxnMutation.READ_LOCKS_NOT_VERIFIED) ->
          new Request.Refresh(
              refresh.txn(), checks(refresh.checks()), refresh.upTo(), refresh.known());
      case Request.Refresh refresh
          when context.hasMutation(TxnMutation.KEY_SHARE_NOT_PINNED)
              && refresh.checks().stream().allMatch(Request.Check::keyOnly) ->
          new Request.Refresh(refresh.txn(), refresh.checks(), 0, refresh.known());
      case Request.Lock lock
          when context.hasMutation(TxnMutation.NO_KEY_LOCKS_SHARED)
              && lock.mode() == LockMode.NO_KEY_EXCLUSIVE ->
          new Request.Lock(
              lock.txn(),
              lock.keys(),
              LockMode.SHARED,
              lock.policy(),
              lock.readAt(),
              lock.sequence());
      case Request.Heartbeat beat when context.hasMutation(TxnMutation.DEADLOCKS_UNSEEN) ->
          new Request.Heartbeat(beat.txn(), List.of());
      case Request.Heartbeat(TxnRef txn, _)
          when context.hasMutation(TxnMutation.WAITS_OF_LATER_ATTEMPTS_UNSEEN)
              && txn.id().attempt() > 0 ->
          new Request.Heartbeat(txn, List.of());
      case Request.Touch(TxnRef(TxnId id, Key anchor))
          when context.hasMutation(TxnMutation.INHERITED_LOCK_NAMES_EARLIER_ATTEMPT) ->
          new Request.Touch(new TxnRef(new TxnId(id.request(), id.coordinator(), 0), anchor));
      case Request.Apply _,
          Request.NextValues _,
          Request.Read _,
          Request.Refresh _,
          Request.Lock _,
          Request.Push _,
          Request.Abort _,
          Request.Heartbeat _,
          Request.Resolve _,
          Request.ResolveAll _,
          Request.Forget _,
          Request.Release _,
          Request.Unlock _,
          Request.Touch _,
          Request.Status _ ->
          request;
    };
  }

  /// Returns all push results so far, as if each held for every timestamp.
  private List<PushResult> believed() {
    List<PushResult> believed = new ArrayList<>();
    for (PushResult pushResult : driver.learned()) {
      believed.add(
          pushResult instanceof PushResult.Above above
              ? new PushResult.Above(above.txn(), Long.MAX_VALUE)
              : pushResult);
    }
    return believed;
  }

  private List<Request.Check> checks(List<Request.Check> checks) {
    return context.hasMutation(TxnMutation.READ_LOCKS_NOT_VERIFIED)
        ? checks.stream()
            .filter(check -> !check.keyOnly())
            .map(check -> new Request.Check(check.span(), check.from()))
            .toList()
        : checks;
  }

  private Write withMutatedLock(Write write) {
    return new Write(
        write.key(),
        write.value(),
        TxnHeldRows.since(context, driver, TxnKeyLocks.basis(context, driver, write)),
        write.kind(),
        write.keepsKey() || context.hasMutation(TxnMutation.KEY_CHANGES_PASS_KEY_SHARE),
        context.hasMutation(TxnMutation.WRITTEN_LOCKS_NOT_VERIFIED) ? 0 : write.grant());
  }

  private List<Write> writes(List<Write> writes) {
    if (!context.hasMutation(TxnMutation.IGNORE_BASIS) && !trustsLocks()) {
      return writes.stream().map(this::withMutatedKind).map(this::withMutatedLock).toList();
    }
    return writes.stream()
        .map(write -> new Write(write.key(), write.value(), Write.BLIND))
        .toList();
  }

  private Write withMutatedKind(Write write) {
    TxnMutation ignoring =
        write.kind() == Write.Kind.INSERT
            ? TxnMutation.INSERT_OVERWRITES
            : TxnMutation.PATCH_OVERWRITES;
    return context.hasMutation(ignoring)
        ? new Write(write.key(), write.value(), write.basis())
        : write;
  }

  /// Returns the response that a mutation fabricates, or null if the request is to be sent.
  @Nullable Response answeredWithoutAsking(ShardId shard, Request request) {
    return switch (request) {
      case Request.Refresh _ when context.hasMutation(TxnMutation.SKIP_REFRESH) || trustsLocks() ->
          new Response.Done();
      case Request.Refresh _
          when context.hasMutation(TxnMutation.SKIPPED_ROWS_NOT_CHECKED_BEFORE_ERROR)
              && driver.checksReads() ->
          new Response.Done();
      case Request.Push push
          when push.above() > 0 && context.hasMutation(TxnMutation.READ_PASSES_INTENT) ->
          new Response.Pending(push.above(), 0, List.of());
      case Request.ResolveAll all
          when context.hasMutation(TxnMutation.FORGET_AFTER_ONE_SHARD)
              && all.outcome() instanceof TxnOutcome.Committed
              && !shard.equals(SimulatedCluster.FIRST) ->
          new Response.Done();
      case Request.Status _ when context.hasMutation(TxnMutation.REGROUP_WITHOUT_STATUS) ->
          new Response.NotDecided();
      case Request.Abort abort when context.hasMutation(TxnMutation.ABANDON_WITHOUT_RECORD) ->
          new Response.Ended(abort.txn(), new TxnOutcome.Aborted(abort.cause()), null);
      case Request.Commit commit when context.hasMutation(TxnMutation.ANSWER_BEFORE_DECISION) ->
          new Response.Ended(commit.txn(), new TxnOutcome.Committed(commit.at()), commit.answer());
      case Request.Apply _,
          Request.NextValues _,
          Request.Read _,
          Request.Refresh _,
          Request.Lock _,
          Request.Prepare _,
          Request.CommitOnePhase _,
          Request.Push _,
          Request.Commit _,
          Request.Abort _,
          Request.Heartbeat _,
          Request.Resolve _,
          Request.ResolveAll _,
          Request.Forget _,
          Request.Release _,
          Request.Unlock _,
          Request.Touch _,
          Request.Status _ ->
          TxnSpill.answeredWithoutAsking(context, driver, request);
    };
  }

  /// Returns the requests that a mutation sends prematurely, before the given one.
  Map<ShardId, Request> sentBefore(Request request) {
    if (request instanceof Request.Prepare prepare) {
      driver.prepared(prepare.writes().stream().map(Write::key).toList());
    }
    Map<ShardId, Request> early = new LinkedHashMap<>();
    if (request instanceof Request.Commit commit
        && context.hasMutation(TxnMutation.RESOLVE_BEFORE_DECISION)) {
      Map<ShardId, List<Key>> byShard = new HashMap<>();
      for (Key key : driver.prepared()) {
        byShard.computeIfAbsent(context.shardOf(key), _ -> new ArrayList<>()).add(key);
      }
      byShard.forEach((shard, keys) ->
          early.put(
              shard,
              new Request.Resolve(
                  commit.txn(), keys, new TxnOutcome.Committed(commit.at()), true)));
    }
    return early;
  }

  Response rewritten(Response response) {
    return response instanceof Response.Prepared
            && context.hasMutation(TxnMutation.IGNORE_PREPARED_TIMESTAMP)
        ? new Response.Prepared(0)
        : TxnIndexReads.rewritten(
            context,
            TxnLockFirst.rewritten(context, driver, response),
            TxnMutation.NEWER_ANSWER_KEPT);
  }
}
