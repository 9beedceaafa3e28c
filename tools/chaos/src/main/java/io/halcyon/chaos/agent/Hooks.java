package io.halcyon.chaos.agent;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The methods that the patched classes of a server call. Public only because those classes are in
/// other packages. Thread-safe.
public final class Hooks {
  private static final long LOOK_NANOS = 50_000_000;
  private static final Map<FileChannel, Path> LOGS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private static volatile @Nullable Controls controls;
  private static volatile @Nullable SyncedPositions syncedPositions;
  private static volatile boolean forces = true;

  private Hooks() {}

  /// @param forcing whether logs are forced to disk
  static void begin(Path directory, Controls set, boolean forcing) {
    controls = set;
    syncedPositions = new SyncedPositions(directory.resolve("forced"));
    forces = forcing;
  }

  /// Returns the fault controls of this machine.
  static Controls controls() {
    Controls set = controls;
    if (set == null) {
      throw new IllegalStateException("the agent has not begun");
    }
    return set;
  }

  /// Returns the reading of the machine's possibly skewed clock.
  ///
  /// @param millis the true time
  public static long shown(long millis) {
    Controls set = controls;
    return set == null ? millis : set.shown(millis);
  }

  /// Like {@link #shown}, in microseconds.
  public static long shownMicros(long micros) {
    return shown(micros / 1_000) * 1_000 + micros % 1_000;
  }

  /// Opens a log file and records its path. Its existing contents count as synced.
  public static FileChannel open(File file, OpenOption... options) throws IOException {
    FileChannel channel = FileChannel.open(file.toPath(), options);
    LOGS.put(channel, file.toPath().toAbsolutePath());
    note(channel, channel.size());
    return channel;
  }

  /// Forces a log file to disk after the injected delay. With the fsync defect, only pretends to.
  public static void force(FileChannel channel, boolean metadata) throws IOException {
    Controls set = controls;
    if (set != null) {
      pause(set);
    }
    if (forces) {
      long position = channel.position();
      channel.force(metadata);
      note(channel, position);
    }
  }

  /// A pause ends early when the fault is healed.
  private static void pause(Controls set) {
    for (long paused = 0; paused < set.forcePauseNanos(); paused += LOOK_NANOS) {
      LockSupport.parkNanos(Math.min(set.forcePauseNanos() - paused, LOOK_NANOS));
    }
  }

  private static void note(FileChannel channel, long position) throws IOException {
    Path log = LOGS.get(channel);
    SyncedPositions positions = syncedPositions;
    if (log != null && positions != null) {
      positions.recordSynced(log, position);
    }
  }
}
