package io.halcyon.chaos.cluster;

/// The dedicated disks of a cluster's nodes, which can run out of space or lose power.
public interface Disks {
  /// Fills a node's disk, including any space that the node has freed meanwhile.
  void fill(ServerId node);

  /// Frees the space on a node's disk again.
  void free(ServerId node);

  /// Discards the data that the file system has not flushed to a node's disk, if it [loses
  /// power][FileSystem#losesPower]. The node must be down.
  void cutPower(ServerId node);
}
