package io.halcyon.node.cluster;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.internal.v1.ActivateRequest;
import io.halcyon.proto.internal.v1.ActivateResponse;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.internal.v1.LeaveRequest;
import io.halcyon.proto.internal.v1.LeaveResponse;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.proto.internal.v1.RegisterResponse;
import io.halcyon.proto.internal.v1.RenewLeaseRequest;
import io.halcyon.proto.internal.v1.RenewLeaseResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends calls to the system shard's leader. It follows leader hints, then tries every known
/// address once.
///
/// An address that has an earlier call in flight is tried last. Otherwise a hung leader would cost
/// each call a full timeout, and the lease would expire although a new leader is available.
///
/// Thread-safe; calls block.
public final class SystemLeaderCalls {
  private final Peers peers;
  private final ClusterView view;
  private final List<String> contacts;
  private final Map<String, Integer> inFlight = new ConcurrentHashMap<>();
  private volatile @Nullable String lastGood;

  /// @param contacts addresses to try while the view is empty
  public SystemLeaderCalls(Peers peers, ClusterView view, List<String> contacts) {
    this.peers = peers;
    this.view = view;
    this.contacts = List.copyOf(contacts);
  }

  /// A node that is new or has been away may not know the leader's address. It then tries the
  /// replicas that the other nodes know.
  public RegisterResponse register(RegisterRequest request) {
    List<String> known = candidates();
    List<String> notLeading = new ArrayList<>();
    try {
      return call(peers::register, request, known, notLeading::add);
    } catch (HalcyonException e) {
      if (!retriable(e.failure())) {
        throw e;
      }
      List<String> others = new ArrayList<>();
      for (String address : notLeading) {
        try {
          others.addAll(systemReplicas(peers.state(address)));
        } catch (HalcyonException noState) {
          e.addSuppressed(noState);
        }
      }
      others.removeAll(known);
      if (others.isEmpty()) {
        throw e;
      }
      return call(peers::register, request, others, _ -> {});
    }
  }

  public ActivateResponse activate(ActivateRequest request) {
    return call(peers::activate, request);
  }

  public RenewLeaseResponse renewLease(RenewLeaseRequest request) {
    return call(peers::renewLease, request);
  }

  public LeaveResponse leave(LeaveRequest request) {
    return call(peers::leave, request);
  }

  public ClusterState changeHistory(HistoryChange change) {
    return call(peers::changeHistory, change);
  }

  /// Records a new leader, which later calls try first.
  public void ledBy(NodeId leader) {
    view.node(leader).map(NodeRecord::getRpcAddress).ifPresent(address -> lastGood = address);
  }

  private <Q, A> A call(BiFunction<String, Q, A> method, Q request) {
    return call(method, request, candidates(), _ -> {});
  }

  private <Q, A> A call(
      BiFunction<String, Q, A> method,
      Q request,
      List<String> addresses,
      Consumer<String> onNotLeader) {
    Set<String> tried = new LinkedHashSet<>();
    List<String> toTry = new ArrayList<>(addresses);
    toTry.sort(Comparator.comparing(inFlight::containsKey));
    HalcyonException last =
        new HalcyonException(new Failure.Unavailable("no node of the cluster is known"));
    for (int i = 0; i < toTry.size(); i++) {
      String address = toTry.get(i);
      if (!tried.add(address)) {
        continue;
      }
      try {
        A answer = counted(method, address, request);
        lastGood = address;
        return answer;
      } catch (HalcyonException e) {
        last = e;
        if (e.failure() instanceof Failure.NotLeader) {
          onNotLeader.accept(address);
        }
        if (e.failure() instanceof Failure.NotLeader(ShardId _, NodeId hint) && hint != null) {
          // Try the hinted leader next, unless it has a call in flight.
          int next = i + 1;
          view.node(hint)
              .map(NodeRecord::getRpcAddress)
              .filter(leader -> !inFlight.containsKey(leader))
              .ifPresent(leader -> toTry.add(next, leader));
        } else if (!retriable(e.failure())) {
          throw e;
        }
      }
    }
    throw last;
  }

  private <Q, A> A counted(BiFunction<String, Q, A> method, String address, Q request) {
    inFlight.merge(address, 1, Integer::sum);
    try {
      return method.apply(address, request);
    } finally {
      inFlight.computeIfPresent(address, (_, calls) -> calls == 1 ? null : calls - 1);
    }
  }

  private static boolean retriable(Failure failure) {
    return failure.safeToRetry()
        || failure instanceof Failure.DeadlineExceeded
        || failure instanceof Failure.Ambiguous;
  }

  private List<String> candidates() {
    List<String> addresses = new ArrayList<>();
    String good = lastGood;
    if (good != null) {
      addresses.add(good);
    }
    addresses.addAll(systemReplicas(view.current()));
    addresses.addAll(contacts);
    return addresses;
  }

  private static List<String> systemReplicas(ClusterState state) {
    return state.getShardsList().stream()
        .filter(shard -> shard.getId() == ShardId.SYSTEM.value())
        .limit(1)
        .flatMap(shard -> shard.getReplicasList().stream())
        .flatMap(replica ->
            state.getNodesList().stream().filter(node -> node.getId() == replica.getNode()))
        .map(NodeRecord::getRpcAddress)
        .toList();
  }
}
