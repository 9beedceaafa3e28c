package io.halcyon.router.admin;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.KeyLoad;
import io.halcyon.proto.v1.MachineLoad;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.rpc.state.ColocationUsage;
import io.halcyon.sql.engine.spread.GroupLoad;
import java.util.List;
import java.util.Map;

/// Derives the load of each colocation group from the nodes' reports. Pure.
///
/// @param machines by node; lacks the nodes that did not respond
record ColocationLoads(GetClusterResponse cluster, Map<Long, MachineLoad> machines) {
  List<GroupLoad> all() {
    return Lists.map(ColocationUsage.of(cluster), this::of);
  }

  private GroupLoad of(ColocationUsage usage) {
    List<ReplicaStatus> led =
        Lists.filter(
            cluster.getReplicasList(),
            each -> each.getNode() == usage.leader() && each.getLeaderNode() == usage.leader());
    double hottestKey =
        led.stream()
            .flatMap(replica -> replica.getLoad().getHotKeysList().stream())
            .filter(key -> StoredKey.colocationGroup(key.getKey().toByteArray()) == usage.group())
            .mapToDouble(KeyLoad::getRate)
            .max()
            .orElse(0);
    MachineLoad machine = machines.getOrDefault(usage.leader(), MachineLoad.getDefaultInstance());
    double leastOtherCpu =
        cluster.getState().getNodesList().stream()
            .filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE && !node.getDraining())
            .map(node -> machines.getOrDefault(node.getId(), machine))
            .filter(other -> !other.getId().equals(machine.getId()))
            .mapToDouble(MachineLoad::getCpu)
            .min()
            .orElse(1);
    return new GroupLoad(
        usage.group(),
        usage.keyRate(),
        hottestKey,
        led.stream().mapToDouble(replica -> replica.getLoad().getRate()).sum(),
        machine.getCpu(),
        leastOtherCpu);
  }
}
