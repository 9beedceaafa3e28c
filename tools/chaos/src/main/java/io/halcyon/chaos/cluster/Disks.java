package io.halcyon.chaos.cluster;

/// A disk for each node of a cluster, which can be full, and lose its power.
public interface Disks {
  /// Leaves a node's disk without space, whatever the node has deleted meanwhile.
  void fill(ServerId node);

  /// Gives a node's disk space again.
  void free(ServerId node);

  /// Takes what the file system has not put on a node's disk, if it [loses
  /// power][FileSystem#losesPower]. The node must be down.
  void cutPower(ServerId node);
}
