package io.halcyon.chaos.cluster;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The file system on the nodes' dedicated disks.
public enum FileSystem {
  /// An in-memory file system, which loses no data in a simulated power cut.
  TMPFS(Map.of()),
  EXT4(Map.of("mkfs.ext4", "e2fsprogs", "xfs_io", "xfsprogs")),
  XFS(Map.of("mkfs.xfs", "xfsprogs")),
  BTRFS(Map.of("mkfs.btrfs", "btrfs-progs", "xfs_io", "xfsprogs"));

  @SuppressWarnings("ImmutableEnumChecker") // Map.of
  private final Map<String, String> packages;

  FileSystem(Map<String, String> packages) {
    this.packages = packages;
  }

  /// Returns the kernel's name for the file system.
  public String title() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<FileSystem> named(String name) {
    return Arrays.stream(values()).filter(each -> each.title().equals(name)).findFirst();
  }

  /// Returns the names of all file systems.
  public static List<String> titles() {
    return Arrays.stream(values()).map(FileSystem::title).toList();
  }

  /// Returns whether a power cut discards the data that the file system has not flushed.
  public boolean losesPower() {
    return this != TMPFS;
  }

  /// Returns why this machine cannot provide such disks, and the remedy; empty if it can.
  public Optional<String> obstacle() {
    Map<String, String> needed = new HashMap<>(packages);
    needed.putAll(Map.of("mount", "mount", "umount", "mount"));
    return Shell.obstacle("disks of their own", needed).or(() -> MountedDisks.obstacle(this));
  }

  /// Creates an empty disk and mounts it.
  ///
  /// @param name identifies the disk for cleanup if the run abandons it
  Disk mount(String name, Path directory) {
    return losesPower() ? new ImageDisk(this, name, directory) : new MemoryDisk(name, directory);
  }
}
