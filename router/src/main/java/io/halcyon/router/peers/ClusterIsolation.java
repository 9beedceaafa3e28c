package io.halcyon.router.peers;

import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.v1.RelayedLink;
import io.halcyon.proto.v1.RouterIsolation;
import io.halcyon.proto.v1.RouterList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Collects the default isolation, the recent serialization failures and the relayed links of all
/// routers, for the health checks. Thread-safe.
///
/// @param address `host:port` of this router
/// @param configured this router's `router.sql.default-isolation`, as SQL spells it
/// @param recentFailures counts this router's recent serialization failures
/// @param relayedLinks supplies this router's relayed links
public record ClusterIsolation(
    PeerRouters peers,
    Supplier<String> address,
    String configured,
    LongSupplier recentFailures,
    Supplier<List<RelayedLink>> relayedLinks) {
  /// The level of routers that do not have the setting.
  static final String BUILT_IN = "serializable";

  RouterIsolation local() {
    return RouterIsolation.newBuilder()
        .setAddress(address.get())
        .setDefaultIsolation(configured)
        .setRecentSerializationFailures(recentFailures.getAsLong())
        .build();
  }

  /// Returns a list of routers with the reports of those that respond. Blocks for a few seconds at
  /// most.
  ///
  /// @param routers is called while the reports are collected
  public RouterList addTo(Supplier<RouterList> routers) {
    CompletableFuture<RouterList> found =
        CompletableFuture.supplyAsync(routers, Thread::startVirtualThread);
    List<RouterAnswer> answers = peers.broadcast(SharedSettings.APPLIED, _ -> false).responses();
    List<RouterIsolation> reports =
        Stream.concat(Stream.of(local()), answers.stream().map(ClusterIsolation::report))
            .sorted(Comparator.comparing(RouterIsolation::getAddress))
            .toList();
    List<RelayedLink> links =
        Stream.concat(
                relayedLinks.get().stream(),
                answers.stream().flatMap(answer -> answer.getRelayedLinksList().stream()))
            .sorted(
                Comparator.comparing(RelayedLink::getRouter)
                    .thenComparingLong(RelayedLink::getNode))
            .toList();
    return found.join().toBuilder().addAllIsolation(reports).addAllRelayedLinks(links).build();
  }

  private static RouterIsolation report(RouterAnswer answer) {
    return answer.hasIsolation()
        ? answer.getIsolation()
        : RouterIsolation.newBuilder()
            .setAddress(answer.getAppliedSettings().getRouter())
            .setDefaultIsolation(BUILT_IN)
            .build();
  }
}
