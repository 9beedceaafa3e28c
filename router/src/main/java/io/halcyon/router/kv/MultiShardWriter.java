package io.halcyon.router.kv;

import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.proto.v1.BatchRequest;
import io.halcyon.proto.v1.ConditionalRequest;
import io.halcyon.router.dispatch.Completion;

/// Executes atomic writes whose keys are on several shards. Requests are already validated, and
/// have request ids and stored keys. The response is a serialized `CallResult`. Thread-safe; must
/// not block.
public interface MultiShardWriter {
  /// @param shards the number of shards that own the keys
  /// @param deadlineNanos on the process's monotonic clock
  void batch(
      BatchRequest batch,
      RequestFingerprint fingerprint,
      int shards,
      long deadlineNanos,
      Completion completion);

  void conditional(
      ConditionalRequest conditional,
      RequestFingerprint fingerprint,
      long deadlineNanos,
      Completion completion);
}
