package io.halcyon.chaos.cluster;

/// One of {@link Disks}, mounted.
interface Disk {
  /// More than a node writes in any run; only what is written takes space.
  long BYTES = 4L << 30;

  void fill();

  void free();

  void cutPower();

  /// Unmounts the disk as soon as it is unused, and deletes its contents.
  void remove();
}
