package io.halcyon.chaos.agent;

import io.halcyon.core.hlc.SystemClock;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;

/// The machine that a server runs on, as far as a test can spoil it. Everything is as it should be
/// at first, and stays as it is when the server is started again. Not thread-safe.
public final class Machine {
  /// Reads of this file at small offsets fail with `EIO` on Linux: no memory is mapped there.
  public static final Path UNREADABLE = Path.of("/proc/self/mem");

  private final Path directory;
  private final Controls controls;
  private final SyncedPositions syncedPositions;
  private final String defects;

  /// @param directory for files of its own; made if it is not there
  /// @param defects safeguards that its server lacks
  public Machine(Path directory, Collection<InjectedDefect> defects) {
    this.directory = directory;
    this.defects = defects.stream().map(InjectedDefect::title).collect(Collectors.joining("+"));
    this.syncedPositions = new SyncedPositions(directory.resolve("forced"));
    try {
      Files.createDirectories(syncedPositions.directory());
      // The agent's class comes from the server's class path, where this one is, too.
      writeJar(
          directory.resolve("agent.jar"), Map.of("Premain-Class", ServerAgent.class.getName()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    this.controls = Controls.open(directory.resolve("controls"));
  }

  /// Writes a jar that has only a manifest.
  static void writeJar(Path jar, Map<String, String> attributes) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.forEach(manifest.getMainAttributes()::putValue);
    try (OutputStream out = Files.newOutputStream(jar);
        JarOutputStream entries = new JarOutputStream(out, manifest)) {
      entries.finish();
    }
  }

  /// Returns the directory of the machine's own files, which its server can read and write.
  public Path directory() {
    return directory;
  }

  /// Returns what the server's JVM has to be started with.
  public List<String> jvmFlags() {
    return List.of(
        "-javaagent:" + directory.resolve("agent.jar") + "=" + defects + "," + directory);
  }

  /// Sets the clock.
  ///
  /// @param ahead how far it goes ahead of the others; negative: behind
  /// @param tooFastPercent how much faster than they it goes from now on; negative: slower
  public void clock(Duration ahead, int tooFastPercent) {
    controls.clock(ahead.toMillis(), tooFastPercent * 10_000L, SystemClock.INSTANCE.millis());
  }

  /// Makes each force of the log to disk take longer.
  public void slowDisk(Duration each) {
    controls.forcePause(each.toNanos());
  }

  /// Leaves the server this much of its heap for all that it holds; 0: everything. It may end of
  /// that.
  public void heapLeft(long bytes) {
    controls.heapLeft(bytes);
  }

  /// Returns whether the server, if it runs, has its whole heap again.
  public boolean hasWholeHeap() {
    return controls.heapHeldBytes() == 0;
  }

  /// Holds up what the server's leader of a data shard evaluates from now on before it is in the
  /// log; what it evaluates when it leads again in a later term is not.
  public void holdEntriesOf(int shard) {
    controls.holdEntriesOf(shard);
  }

  /// Lets the log have what was held up.
  public void letEntriesGo() {
    controls.holdEntriesOf(0);
  }

  /// Returns whether an entry is held up.
  public boolean holdsEntries() {
    return controls.entriesHeld() > 0;
  }

  /// Has reads of the tables that the server's store of a shard has open fail with `EIO`.
  public void makeTablesUnreadable(int shard) {
    controls.wantUnreadable(shard);
  }

  public void makeTablesReadable() {
    controls.wantUnreadable(-1);
  }

  /// Returns whether the server has carried out the last of these two.
  public boolean tablesAreAsWanted() {
    return controls.unreadable() == controls.wantedUnreadable();
  }

  /// Undoes what the server has written to its logs and not forced to disk, as a loss of power
  /// would. The server must be down.
  ///
  /// @return how many bytes that were
  public long loseUnforced() {
    return syncedPositions.discardUnsynced();
  }
}
