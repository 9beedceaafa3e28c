package io.halcyon.node;

import io.halcyon.core.config.Describe;
import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.node.liveness.LivenessConfig;
import io.halcyon.node.membership.MembershipConfig;
import io.halcyon.node.placement.PlacementConfig;
import io.halcyon.node.repair.ScrubConfig;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.sharding.ShardingConfig;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.ratis.RaftConfig;
import io.halcyon.raftstorage.transport.PeerTransportConfig;
import io.halcyon.rpc.AddressBook;
import io.halcyon.rpc.HostPort;
import io.halcyon.rpc.tls.TlsConfig;
import io.halcyon.rpc.trace.Tracing;
import java.nio.file.Path;
import java.util.Map;

/// Settings of a node process, prefix `node`.
public record NodeConfig(
    @Describe("Data directory: Raft logs, stores and the node's identity.") Path data,
    @Describe("Address of the gRPC server (host:port); port 0 takes a free one.") String rpcListen,
    @Describe("Address of the Raft and peer transport (host:port).") String peerListen,
    @Describe("Address of the HTTP server for metrics and health (host:port).") String httpListen,
    @Describe(
            "Host name or address advertised to other nodes and routers; empty for the listen"
                + " address.")
        String advertiseHost,
    @Describe(
            "IP address of the advertised host. Set it if it changes on restart, as a pod's "
                + "does, so that peers need not wait for DNS.")
        String advertiseIp,
    @Describe("TLS of all connections with other nodes and with routers.") TlsConfig tls,
    @Describe("Labels of the node, for instance zone=a.") Map<String, String> labels,
    @Describe("The hybrid logical clock.") ClockConfig clock,
    @Describe("How the node finds its cluster.") MembershipConfig membership,
    @Describe("The liveness lease.") LivenessConfig liveness,
    @Describe("Shard replicas.") ReplicaConfig replica,
    @Describe("The Raft log.") RaftConfig raft,
    @Describe("The transport between nodes.") PeerTransportConfig peer,
    @Describe("RocksDB.") StorageConfig storage,
    @Describe("The scrubber, which verifies stored data in the background.") ScrubConfig scrub,
    @Describe("Where replicas are placed.") PlacementConfig placement,
    @Describe("When shards split and merge.") ShardingConfig sharding,
    @Describe(
            "URL of an OTLP/HTTP collector, such as "
                + "`http://collector:4318/v1/traces`; empty for no traces.")
        String traceEndpoint) {
  public static final NodeConfig DEFAULT =
      new NodeConfig(
          Path.of("data"),
          "127.0.0.1:7410",
          "127.0.0.1:7411",
          "127.0.0.1:7481",
          "",
          "",
          TlsConfig.OFF,
          Map.of(),
          ClockConfig.DEFAULT,
          MembershipConfig.DEFAULT,
          LivenessConfig.DEFAULT,
          ReplicaConfig.DEFAULT,
          RaftConfig.DEFAULT,
          PeerTransportConfig.DEFAULT,
          StorageConfig.DEFAULT,
          ScrubConfig.DEFAULT,
          PlacementConfig.DEFAULT,
          ShardingConfig.DEFAULT,
          "");

  public NodeConfig {
    labels = Map.copyOf(labels);
    advertiseHost = HostPort.canonicalHost(advertiseHost);
    Tracing.requireEndpoint("node.trace-endpoint", traceEndpoint);
    if (!advertiseIp.isEmpty()
        && (advertiseHost.isEmpty() || AddressBook.parse(advertiseIp) == null)) {
      throw new IllegalArgumentException(
          "node.advertise-ip must be the IP address of node.advertise-host: " + advertiseIp);
    }
  }

  /// Returns a copy with other settings of automatic splits and merges.
  public NodeConfig withSharding(ShardingConfig policy) {
    return new NodeConfig(
        data,
        rpcListen,
        peerListen,
        httpListen,
        advertiseHost,
        advertiseIp,
        tls,
        labels,
        clock,
        membership,
        liveness,
        replica,
        raft,
        peer,
        storage,
        scrub,
        placement,
        policy,
        traceEndpoint);
  }

  /// Returns a copy with other settings of the liveness lease.
  public NodeConfig withLiveness(LivenessConfig lease) {
    return new NodeConfig(
        data,
        rpcListen,
        peerListen,
        httpListen,
        advertiseHost,
        advertiseIp,
        tls,
        labels,
        clock,
        membership,
        lease,
        replica,
        raft,
        peer,
        storage,
        scrub,
        placement,
        sharding,
        traceEndpoint);
  }

  /// Returns a copy with other settings of the scrubber.
  public NodeConfig withScrub(ScrubConfig check) {
    return new NodeConfig(
        data,
        rpcListen,
        peerListen,
        httpListen,
        advertiseHost,
        advertiseIp,
        tls,
        labels,
        clock,
        membership,
        liveness,
        replica,
        raft,
        peer,
        storage,
        check,
        placement,
        sharding,
        traceEndpoint);
  }

  /// Returns a copy with other settings of the placement of replicas.
  public NodeConfig withPlacement(PlacementConfig place) {
    return new NodeConfig(
        data,
        rpcListen,
        peerListen,
        httpListen,
        advertiseHost,
        advertiseIp,
        tls,
        labels,
        clock,
        membership,
        liveness,
        replica,
        raft,
        peer,
        storage,
        scrub,
        place,
        sharding,
        traceEndpoint);
  }

  /// Returns a copy with other settings of TLS.
  public NodeConfig withTls(TlsConfig protection) {
    return new NodeConfig(
        data,
        rpcListen,
        peerListen,
        httpListen,
        advertiseHost,
        advertiseIp,
        protection,
        labels,
        clock,
        membership,
        liveness,
        replica,
        raft,
        peer,
        storage,
        scrub,
        placement,
        sharding,
        traceEndpoint);
  }

  /// Returns a copy with other labels.
  public NodeConfig withLabels(Map<String, String> others) {
    return new NodeConfig(
        data,
        rpcListen,
        peerListen,
        httpListen,
        advertiseHost,
        advertiseIp,
        tls,
        others,
        clock,
        membership,
        liveness,
        replica,
        raft,
        peer,
        storage,
        scrub,
        placement,
        sharding,
        traceEndpoint);
  }

  /// Returns a copy with the settings that differ between nodes on one machine.
  public NodeConfig at(
      Path directory, String rpc, String peerAddress, String http, MembershipConfig joining) {
    return new NodeConfig(
        directory,
        rpc,
        peerAddress,
        http,
        advertiseHost,
        advertiseIp,
        tls,
        labels,
        clock,
        joining,
        liveness,
        replica,
        raft,
        peer,
        storage,
        scrub,
        placement,
        sharding,
        traceEndpoint);
  }
}
