package io.halcyon.router.admin;

import io.halcyon.proto.internal.v1.EraseRecordsRequest;
import io.halcyon.proto.internal.v1.EraseRecordsResponse;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.internal.v1.PurgeFilesRequest;
import io.halcyon.proto.internal.v1.PurgeFilesResponse;
import io.halcyon.proto.v1.ChangePlacementRequest;
import io.halcyon.proto.v1.ChangePlacementResponse;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.CompareReplicasRequest;
import io.halcyon.proto.v1.CompareReplicasResponse;
import io.halcyon.proto.v1.DecommissionNodeRequest;
import io.halcyon.proto.v1.DecommissionNodeResponse;
import io.halcyon.proto.v1.DrainNodeRequest;
import io.halcyon.proto.v1.DrainNodeResponse;
import io.halcyon.proto.v1.FinalizeUpgradeRequest;
import io.halcyon.proto.v1.FinalizeUpgradeResponse;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.HoldHistoryRequest;
import io.halcyon.proto.v1.HoldHistoryResponse;
import io.halcyon.proto.v1.RecommissionNodeRequest;
import io.halcyon.proto.v1.RecommissionNodeResponse;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.proto.v1.SetRebalanceResponse;
import io.halcyon.proto.v1.SetSystemSettingRequest;
import io.halcyon.proto.v1.SetSystemSettingResponse;
import io.halcyon.proto.v1.TransferLeaderRequest;
import io.halcyon.proto.v1.TransferLeaderResponse;
import io.halcyon.proto.v1.UndrainNodeRequest;
import io.halcyon.proto.v1.UndrainNodeResponse;
import java.time.Duration;

/// One node's Admin service. Each method blocks for at most `timeout`, and throws {@link
/// io.halcyon.core.failure.HalcyonException} if the node responds with a failure.
public interface NodeAdmin {
  GetClusterResponse cluster(Duration timeout);

  DrainNodeResponse drain(DrainNodeRequest request, Duration timeout);

  UndrainNodeResponse undrain(UndrainNodeRequest request, Duration timeout);

  DecommissionNodeResponse decommission(DecommissionNodeRequest request, Duration timeout);

  RecommissionNodeResponse recommission(RecommissionNodeRequest request, Duration timeout);

  SetRebalanceResponse rebalance(SetRebalanceRequest request, Duration timeout);

  ChangeRingResponse changeRing(ChangeRingRequest request, Duration timeout);

  ChangePlacementResponse changePlacement(ChangePlacementRequest request, Duration timeout);

  FinalizeUpgradeResponse finalizeUpgrade(FinalizeUpgradeRequest request, Duration timeout);

  SetSystemSettingResponse setSystemSetting(SetSystemSettingRequest request, Duration timeout);

  HoldHistoryResponse holdHistory(HoldHistoryRequest request, Duration timeout);

  TransferLeaderResponse transfer(TransferLeaderRequest request, Duration timeout);

  CompareReplicasResponse compareReplicas(CompareReplicasRequest request, Duration timeout);

  ClusterState changeHistory(HistoryChange change, Duration timeout);

  EraseRecordsResponse eraseRecords(EraseRecordsRequest request, Duration timeout);

  PurgeFilesResponse purgeFiles(PurgeFilesRequest request, Duration timeout);

  /// Finds a node's service by its address.
  @FunctionalInterface
  interface Directory {
    NodeAdmin at(String address);
  }
}
