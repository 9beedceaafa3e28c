package io.halcyon.router;

import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.load.BackgroundTimer;
import io.halcyon.router.activity.CarrierScheduler;
import io.halcyon.router.audit.AuditTrail;
import io.halcyon.router.dispatch.AdmissionGate;
import io.halcyon.router.metrics.RouterMetrics;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.rpc.AddressBook;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.HostPort;
import io.halcyon.rpc.monitor.StallMonitor;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.rpc.trace.Tracing;
import java.io.IOException;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What all components of a router use: its settings, clock, event loops and telemetry.
///
/// @param closers the router's stack of actions on close, to which only the starting thread adds
record RouterContext(
    RouterConfig config,
    RouterIdentity identity,
    GuardedClock clock,
    ClusterView view,
    AdmissionGate gate,
    @Nullable Tls tls,
    RouterEnvironment environment,
    EventLoops loops,
    RouterMetrics metrics,
    Tracing tracing,
    AuditTrail audit,
    Deque<Runnable> closers) {

  static RouterContext start(
      RouterConfig config,
      RouterIdentity identity,
      GuardedClock clock,
      ClusterView view,
      AdmissionGate gate,
      RouterEnvironment environment,
      Deque<Runnable> closers)
      throws IOException {
    Tls tls =
        config.tls().open("router.tls", Tls::router, List.of(config.listen().host())).orElse(null);
    AddressBook addresses = new AddressBook(Map.of());
    view.onChange(map -> addresses.update(map.state()));
    closers.push(StallMonitor.INSTANCE.retain());
    // Closed after the event loops, whose connections end their series of calls.
    AuditTrail audit = AuditTrail.start(identity.id(), identity.shownHost(), clock);
    closers.push(audit::close);
    EventLoops loops = environment.startLoops(tls, addresses);
    closers.push(loops::close);
    RouterMetrics metrics = new RouterMetrics();
    closers.push(metrics::close);
    Tracing tracing =
        Tracing.open(
            config.traceEndpoint(),
            config.traceSampleRatio(),
            "halcyon-router",
            new HostPort(identity.shownHost(), config.listen().grpcPort()).toString());
    closers.push(tracing::close);
    closers.push(CarrierScheduler.watch(loops.next())::close);
    closers.push(observe(audit, loops, metrics)::close);
    return new RouterContext(
        config,
        identity,
        clock,
        view,
        gate,
        tls,
        environment,
        loops,
        metrics,
        tracing,
        audit,
        closers);
  }

  /// Registers the audit trail's metrics, and starts writing its counts.
  private static BackgroundTimer observe(
      AuditTrail audit, EventLoops loops, RouterMetrics metrics) {
    metrics.counter("halcyon.router.audit.written", "Audit records written", audit::written);
    metrics.counter(
        "halcyon.router.audit.lost",
        "Audit records that did not fit in the queue, or whose logger is switched off",
        audit::lost);
    metrics.counter(
        "halcyon.router.audit.refused.actions",
        "Logins and actions refused because their audit records could not be written",
        audit::refusedActions);
    metrics.gauge(
        "halcyon.router.audit.failing",
        "1 while the audit log cannot be written",
        () -> audit.isFailing() ? 1 : 0);
    return BackgroundTimer.start(
        loops.next()::schedule,
        AuditTrail.COUNT_INTERVAL,
        () -> 1,
        () -> Thread.ofVirtual().name("halcyon-audit-counts").start(audit::writeCounts));
  }

  /// Registers an action that runs when the router closes, before those registered earlier. That
  /// includes a start that fails later.
  void onClose(Runnable closer) {
    closers.push(closer);
  }
}
