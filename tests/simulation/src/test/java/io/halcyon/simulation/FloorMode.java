package io.halcyon.simulation;

/// How the nodes of a simulated cluster learn the floor.
enum FloorMode {
  /// Each node requests the clocks itself.
  DIRECT,
  /// An aggregator relays the floor.
  AGGREGATED
}
