package io.halcyon.rpc.state;

/// The fractions of a node's volume at which placement changes its behaviour.
public final class DiskLimits {
  /// Health checks warn from here on.
  public static final double WARNING = 0.75;

  /// Balancing fills no disk beyond this.
  public static final double BALANCE = 0.80;

  /// Replicas leave a fuller disk. The gap to {@link #BALANCE} keeps compactions from moving them
  /// back and forth.
  public static final double EVACUATE = 0.85;

  /// Nothing fills a disk beyond this, not even a repair. Logs and compactions need the rest.
  public static final double REPAIR = 0.90;

  private DiskLimits() {}
}
