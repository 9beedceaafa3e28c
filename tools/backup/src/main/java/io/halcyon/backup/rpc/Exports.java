package io.halcyon.backup.rpc;

import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;

/// What a backup asks of a cluster.
///
/// Every method blocks and may throw {@link io.halcyon.core.failure.HalcyonException}. Thread-safe.
public interface Exports {
  /// Chooses a timestamp, unless the request has one, and lists the shards.
  BeginExportResponse begin(BeginExportRequest request);

  /// Returns one page of a shard; old versions are kept for ten minutes from then on.
  ExportResponse export(ExportRequest request);
}
