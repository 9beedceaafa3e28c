package io.halcyon.node.sharding;

import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.proto.v1.ShardingDecision.Cause;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// Counts automatic splits, merges and moves, and those that are held back. Thread-safe.
public final class ShardingMetrics {
  private final Map<Cause, Counter> begun = new EnumMap<>(Cause.class);
  private volatile Supplier<List<ShardingDecision>> heldBack = List::of;

  public ShardingMetrics(MeterRegistry registry) {
    for (Cause cause :
        List.of(
            Cause.SIZE,
            Cause.LOAD,
            Cause.NODES,
            Cause.COLD,
            Cause.UNEVEN_LOAD,
            Cause.UNEVEN_SIZE)) {
      begun.put(
          cause,
          Counter.builder("halcyon.sharding.decisions")
              .description("Automatic splits, merges and moves begun by this node")
              .tag("cause", tag(cause))
              .register(registry));
    }
    for (Cause cause : List.of(Cause.SIZE, Cause.LOAD, Cause.NODES, Cause.COLD)) {
      Gauge.builder(
              "halcyon.sharding.held.back",
              () -> heldBack.get().stream().filter(each -> each.getCause() == cause).count())
          .description("Splits and merges that are held back, at the system shard's leader")
          .tag("cause", tag(cause))
          .register(registry);
    }
  }

  private static String tag(Cause cause) {
    return cause.name().toLowerCase(Locale.ROOT);
  }

  void watch(Supplier<List<ShardingDecision>> current) {
    heldBack = current;
  }

  void begun(Cause cause) {
    Objects.requireNonNull(begun.get(cause)).increment();
  }
}
