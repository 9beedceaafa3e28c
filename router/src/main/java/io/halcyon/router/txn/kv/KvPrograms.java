package io.halcyon.router.txn.kv;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.v1.BatchRequest;
import io.halcyon.proto.v1.BatchResponse;
import io.halcyon.proto.v1.ConditionalRequest;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.proto.v1.Operation;
import io.halcyon.router.dispatch.Completion;
import io.halcyon.router.kv.MultiShardWriter;
import io.halcyon.router.kv.UserKeys;
import io.halcyon.rpc.program.ProgramResults;
import io.halcyon.rpc.program.Programs;
import io.halcyon.rpc.trace.TraceSpan;
import java.util.List;

/// Runs multi-shard batches and conditional operations as programs, under their request ids.
/// Requests have stored keys, and programs have user keys. Thread-safe, stateless.
public final class KvPrograms implements MultiShardWriter {
  private final ProgramExecutor programExecutor;

  public KvPrograms(ProgramExecutor programExecutor) {
    this.programExecutor = programExecutor;
  }

  @Override
  public void batch(
      BatchRequest batch,
      RequestFingerprint fingerprint,
      int shards,
      long deadlineNanos,
      Completion completion) {
    List<OneShotStep> steps = Programs.ofBatch(batch.getWritesList(), UserKeys::user);
    ByteString anchor = UserKeys.user(batch.getWrites(0).getKey());
    run(
        new Plan(steps, anchor, false, batch.getRequestId(), fingerprint),
        deadlineNanos,
        completion,
        response ->
            CallResult.newBuilder()
                .setBatch(
                    BatchResponse.newBuilder()
                        .setTimestamp(response.getTimestamp())
                        .setShards(shards))
                .build());
  }

  @Override
  public void conditional(
      ConditionalRequest conditional,
      RequestFingerprint fingerprint,
      long deadlineNanos,
      Completion completion) {
    boolean always = conditional.getComparesCount() == 0;
    run(
        new Plan(
            Programs.ofConditional(
                conditional.getComparesList(),
                conditional.getThenList(),
                conditional.getOtherwiseList(),
                UserKeys::user),
            UserKeys.user(anchor(conditional)),
            true,
            conditional.getRequestId(),
            fingerprint),
        deadlineNanos,
        completion,
        response -> ProgramResults.conditional(response, always, response.getTimestamp()));
  }

  /// Returns the first key written or, if there is none, the first key named. Every retry gets the
  /// same anchor.
  private static ByteString anchor(ConditionalRequest conditional) {
    for (Operation operation : conditional.getThenList()) {
      if (operation.hasWrite()) {
        return operation.getWrite().getKey();
      }
    }
    for (Operation operation : conditional.getOtherwiseList()) {
      if (operation.hasWrite()) {
        return operation.getWrite().getKey();
      }
    }
    if (conditional.getComparesCount() > 0) {
      return conditional.getCompares(0).getKey();
    }
    return conditional.getThenCount() > 0
        ? conditional.getThen(0).getGet()
        : conditional.getOtherwise(0).getGet();
  }

  private record Plan(
      List<OneShotStep> steps,
      ByteString anchor,
      boolean results,
      io.halcyon.proto.v1.RequestId request,
      RequestFingerprint fingerprint) {}

  private interface Encoder {
    CallResult encode(OneShotResponse response);
  }

  private void run(Plan plan, long deadlineNanos, Completion completion, Encoder encoder) {
    RequestId id;
    try {
      id = BeginParameters.requestId(plan.request);
    } catch (HalcyonException invalid) {
      completion.failed(invalid.failure());
      return;
    }
    programExecutor.run(
        plan.steps,
        plan.anchor,
        plan.results,
        id,
        plan.fingerprint,
        programExecutor.millisUntil(deadlineNanos),
        new ProgramExecutor.Reply() {
          @Override
          public TraceSpan span() {
            return completion.span();
          }

          @Override
          public void onResponse(OneShotResponse response) {
            CallResult result;
            try {
              result = encoder.encode(response);
            } catch (HalcyonException e) {
              onFailure(e.failure());
              return;
            }
            completion.ok(result.toByteArray());
          }

          @Override
          public void onFailure(Failure failure) {
            completion.failed(failure);
          }
        });
  }
}
