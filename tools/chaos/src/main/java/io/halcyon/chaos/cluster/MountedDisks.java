package io.halcyon.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Disks of one file system type, each mounted at a node's data directory.
///
/// Their names contain the id of this process, so the next process can unmount those that a dead
/// process left behind.
///
/// Owned by the thread that drives the cluster; {@link #close} may be called by any other.
final class MountedDisks implements Disks, AutoCloseable {
  private static final String NAME = "halcyon-chaos-";
  private static final Pattern OWNER =
      Pattern.compile("(?:/.*\\.)?" + NAME + "(\\d+)(?: \\(deleted\\))?");
  private static final String LOOP = "/dev/loop";

  private final String name = NAME + ProcessHandle.current().pid();
  private final FileSystem type;
  private final Map<ServerId, Mounted> disks = new LinkedHashMap<>();

  private record Mounted(Disk disk, Path directory) {}

  MountedDisks(FileSystem type) {
    this.type = type;
    unmountAbandoned();
  }

  /// Mounts a trial disk. Returns why this machine cannot use such disks; empty if it can.
  static Optional<String> obstacle(FileSystem type) {
    try {
      Path probe = Files.createTempDirectory(NAME);
      try {
        return trial(type.mount(NAME + ProcessHandle.current().pid(), probe), type);
      } catch (IllegalStateException e) {
        return Optional.of(
            "this machine does not allow mounts of %s (in a container: --privileged): %s"
                .formatted(type.title(), e.getMessage()));
      } finally {
        Files.delete(probe);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Optional<String> trial(Disk disk, FileSystem type) {
    try {
      disk.cutPower();
      return Optional.empty();
    } catch (IllegalStateException e) {
      return Optional.of("this kernel cannot shut " + type.title() + " down: " + e.getMessage());
    } finally {
      disk.remove();
    }
  }

  private static void unmountAbandoned() {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/mounts"))) {
        String[] mount = line.split(" ", -1);
        Matcher owner = OWNER.matcher(source(mount[0]));
        if (owner.matches() && ProcessHandle.of(Long.parseLong(owner.group(1))).isEmpty()) {
          Shell.system("umount", "--lazy", mount[1]);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the file behind a device, if there is one.
  private static String source(String device) throws IOException {
    if (!device.startsWith(LOOP)) {
      return device;
    }
    Path backingFile =
        Path.of("/sys/block", "loop" + device.substring(LOOP.length()), "loop/backing_file");
    return Files.exists(backingFile) ? Files.readString(backingFile).strip() : device;
  }

  /// Mounts a node's disk over an empty directory, which is created if necessary.
  void add(ServerId node, Path directory) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    disks.put(node, new Mounted(type.mount(name, directory), directory));
  }

  private Disk disk(ServerId node) {
    Mounted mounted = disks.get(node);
    if (mounted == null) {
      throw new IllegalArgumentException("no disk of its own: " + node);
    }
    return mounted.disk();
  }

  @Override
  public void fill(ServerId node) {
    disk(node).fill();
  }

  @Override
  public void free(ServerId node) {
    disk(node).free();
  }

  @Override
  public void cutPower(ServerId node) {
    disk(node).cutPower();
  }

  /// Unmounts the disks and preserves their contents at the same paths. The nodes must be down.
  /// Idempotent.
  @Override
  public void close() {
    disks.values().forEach(MountedDisks::unmountPreservingData);
    disks.clear();
  }

  private static void unmountPreservingData(Mounted mounted) {
    Path directory = mounted.directory();
    Path copy = directory.resolveSibling(directory.getFileName() + ".kept");
    try {
      Shell.run("cp", "-a", directory.toString(), copy.toString());
    } finally {
      mounted.disk().remove();
    }
    try {
      Files.delete(directory);
      Files.move(copy, directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
