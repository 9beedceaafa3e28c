package io.halcyon.rpc.program;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.Compare;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.proto.v1.Operation;
import io.halcyon.proto.v1.TxnCondition;
import io.halcyon.proto.v1.Write;
import java.util.List;
import java.util.function.UnaryOperator;

/// Translates batches and conditional operations into programs. Stateless.
public final class Programs {
  private Programs() {}

  /// @param keys maps the request's keys to those of the program
  public static List<OneShotStep> ofBatch(List<Write> writes, UnaryOperator<ByteString> keys) {
    return writes.stream().map(write -> step(write, keys)).toList();
  }

  /// Returns one branch or, if there are no comparisons, the steps of `then`.
  ///
  /// @param keys maps the request's keys to those of the program
  public static List<OneShotStep> ofConditional(
      List<Compare> compares,
      List<Operation> then,
      List<Operation> otherwise,
      UnaryOperator<ByteString> keys) {
    if (compares.isEmpty()) {
      return steps(then, keys);
    }
    OneShotStep.Branch.Builder branch =
        OneShotStep.Branch.newBuilder()
            .addAllThen(steps(then, keys))
            .addAllOtherwise(steps(otherwise, keys));
    for (Compare compare : compares) {
      branch.addConditions(
          TxnCondition.newBuilder()
              .setCompare(compare.toBuilder().setKey(keys.apply(compare.getKey()))));
    }
    return List.of(OneShotStep.newBuilder().setBranch(branch).build());
  }

  private static List<OneShotStep> steps(
      List<Operation> operations, UnaryOperator<ByteString> keys) {
    return operations.stream()
        .map(operation ->
            operation.hasWrite()
                ? step(operation.getWrite(), keys)
                : OneShotStep.newBuilder().setGet(keys.apply(operation.getGet())).build())
        .toList();
  }

  private static OneShotStep step(Write write, UnaryOperator<ByteString> keys) {
    return OneShotStep.newBuilder()
        .setWrite(write.toBuilder().setKey(keys.apply(write.getKey())))
        .build();
  }
}
