package io.halcyon.backup.restore;

import com.google.protobuf.ByteString;
import io.halcyon.backup.BackupException;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;

/// Checks that the target cluster has no data in the range to be restored.
final class TargetCheck {
  private final BackupConnection connection;

  TargetCheck(BackupConnection connection) {
    this.connection = connection;
  }

  /// @throws BackupException if the range contains keys
  void requireNone(KeyRange range) {
    if (range.isEmpty()) {
      return;
    }
    BeginExportResponse now = connection.begin(BeginExportRequest.getDefaultInstance());
    for (int shard : now.getShardsList()) {
      if (hasKey(now, shard, range)) {
        throw new BackupException(
            "the cluster already has key-value pairs in the restored range: restore into an "
                + "empty cluster, or use --overwrite (also to resume an interrupted restore)");
      }
    }
  }

  private boolean hasKey(BeginExportResponse now, int shard, KeyRange range) {
    ByteString from = ByteString.copyFrom(range.start());
    do {
      ExportResponse page =
          connection.export(
              ExportRequest.newBuilder()
                  .setShard(shard)
                  .setEpoch(now.getEpoch())
                  .setStart(from)
                  .setEnd(ByteString.copyFrom(range.end()))
                  .setAtTimestamp(now.getAtTimestamp())
                  .setLimitBytes(4096)
                  .build());
      if (page.getRingMoved()) {
        throw new BackupException(
            "tokens are moving between shards; retry when rebalancing has finished");
      }
      if (page.getCount() > 0) {
        return true;
      }
      from = page.getResume();
    } while (!from.isEmpty());
    return false;
  }
}
