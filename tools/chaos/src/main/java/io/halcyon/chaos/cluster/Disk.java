package io.halcyon.chaos.cluster;

/// One of {@link Disks}, mounted.
interface Disk {
  /// More than a node writes in any run; only what is written takes space.
  long BYTES = 4L << 30;

  void fill();

  void free();

  void cutPower();

  /// Unmounts it as soon as nobody uses it, and deletes what is on it.
  void remove();
}
