package io.halcyon.simulation;

/// The floor protocol that a simulated cluster uses.
enum FloorMode {
  /// The member floor of cluster versions below 12.
  MEMBERS,
  /// Begins with the member floor and upgrades under faults.
  UPGRADE,
  /// The quorum floor, with grantors that keep changing.
  QUORUM,
  /// The quorum floor, relayed by an aggregator. No seed selects this mode.
  AGGREGATED;

  static FloorMode of(long seed) {
    return switch (Math.floorMod(seed, 5)) {
      case 0 -> MEMBERS;
      case 1 -> UPGRADE;
      default -> QUORUM;
    };
  }
}
