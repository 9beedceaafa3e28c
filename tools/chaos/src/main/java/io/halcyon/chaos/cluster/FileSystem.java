package io.halcyon.chaos.cluster;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// What is on the disks that nodes have of their own.
public enum FileSystem {
  /// This machine's memory, which loses nothing with the power.
  TMPFS(Map.of()),
  EXT4(Map.of("mkfs.ext4", "e2fsprogs", "xfs_io", "xfsprogs")),
  XFS(Map.of("mkfs.xfs", "xfsprogs")),
  BTRFS(Map.of("mkfs.btrfs", "btrfs-progs", "xfs_io", "xfsprogs"));

  @SuppressWarnings("ImmutableEnumChecker") // Map.of
  private final Map<String, String> packages;

  FileSystem(Map<String, String> packages) {
    this.packages = packages;
  }

  /// Returns what the kernel calls it.
  public String title() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<FileSystem> named(String name) {
    return Arrays.stream(values()).filter(each -> each.title().equals(name)).findFirst();
  }

  /// Returns the names of all.
  public static List<String> titles() {
    return Arrays.stream(values()).map(FileSystem::title).toList();
  }

  /// Returns whether a cut of the power takes what the file system has not put on its disk.
  public boolean losesPower() {
    return this != TMPFS;
  }

  /// Returns why this machine cannot give nodes such disks, and what to do; empty if it can.
  public Optional<String> obstacle() {
    Map<String, String> needed = new HashMap<>(packages);
    needed.putAll(Map.of("mount", "mount", "umount", "mount"));
    return Shell.obstacle("disks of their own", needed).or(() -> MountedDisks.obstacle(this));
  }

  /// Makes an empty disk and mounts it.
  ///
  /// @param name by which it is known as left behind
  Disk mount(String name, Path directory) {
    return losesPower() ? new ImageDisk(this, name, directory) : new MemoryDisk(name, directory);
  }
}
