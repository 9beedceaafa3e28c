package io.halcyon.router;

import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.proto.v1.RelayedLink;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.router.activity.ClusterEvents;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.metrics.RouterMetrics;
import io.halcyon.router.peers.ClusterIsolation;
import io.halcyon.router.peers.PeerRouters;
import io.halcyon.router.rpc.ClusterLink;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.router.sql.SerializationFailures;
import io.halcyon.router.watch.Watches;
import io.halcyon.rpc.version.Build;
import java.util.List;
import java.util.function.Supplier;

/// A router's membership in the cluster: the cluster state, watches, the other routers and the
/// administrative operations.
record ClusterComponent(
    ClusterEvents events,
    ClusterLink link,
    Watches watches,
    PeerRouters peers,
    SerializationFailures failures,
    ClusterIsolation isolation,
    ClusterAdmin operators) {

  static ClusterComponent start(
      RouterContext context, DispatchComponent dispatch, Readiness readiness) {
    RouterConfig config = context.config();
    RouterIdentity identity = context.identity();
    GuardedClock clock = context.clock();
    ClusterView view = context.view();
    RouterMetrics metrics = context.metrics();
    ClusterEvents events = new ClusterEvents(clock);
    view.onChange(map -> events.onClusterState(map.state()));
    ClusterLink link =
        ClusterLink.start(config.contacts(), view, context.loops(), config.retry(), clock);
    context.onClose(link::close);
    readiness.start(link);
    context.onClose(readiness::close);
    metrics.gauge(
        "halcyon.router.clock.step.seconds",
        "How far the wall clock is ahead of the cluster time; 0 while it is followed",
        () -> clock.stepMillis() / 1000.0);
    Watches watches =
        new Watches(
            dispatch.dispatcher(),
            link.shardStreams(),
            context.loops()::next,
            config.retry(),
            config.watch());
    RouterGauges.register(metrics, watches, dispatch.admission(), view);
    RouterGauges.register(metrics, dispatch.transactions(), dispatch.txnSessions());
    PeerRouters peers = link.peerRouters(identity::name);
    SerializationFailures failures = new SerializationFailures(clock);
    Supplier<List<RelayedLink>> relayedLinks = () -> link.relayedLinks(identity.shownAddress());
    metrics.watchRelayedLinks(() -> relayedLinks.get().stream().map(RelayedLink::getNode).toList());
    ClusterIsolation isolation =
        new ClusterIsolation(
            peers,
            identity::shownAddress,
            config.sql().defaultIsolation().sqlName(),
            failures::recent,
            relayedLinks);
    Supplier<RouterList> routers =
        () -> link.routers(Build.CURRENT.router(identity.id(), identity.shownAddress()).build());
    ClusterAdmin operators =
        new ClusterAdmin(view, link.nodeAdmin(), clock, () -> isolation.addTo(routers));
    return new ClusterComponent(events, link, watches, peers, failures, isolation, operators);
  }
}
