package io.halcyon.backup.restore;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.parts.TokenExports;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import java.io.IOException;

/// Checks that the target cluster has no data in the range to be restored. Stateless.
final class TargetCheck {
  private static final int PAGE_BYTES = 4096;

  private TargetCheck() {}

  /// @throws BackupException if the range contains keys
  static void requireNone(Exports cluster, KeyRange range) throws IOException, InterruptedException {
    if (range.isEmpty()) {
      return;
    }
    BeginExportResponse now = cluster.begin(BeginExportRequest.getDefaultInstance());
    new TokenExports(cluster)
        .forEachPage(
            now,
            TokenExports.request(range, now.getAtTimestamp()).setLimitBytes(PAGE_BYTES).build(),
            page -> {
              if (page.count() > 0) {
                throw new BackupException(
                    "the cluster already has key-value pairs in the restored range: restore into an "
                        + "empty cluster, or use --overwrite (also to resume an interrupted restore)");
              }
            });
  }
}
