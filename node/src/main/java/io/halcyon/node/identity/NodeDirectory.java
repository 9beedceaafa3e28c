package io.halcyon.node.identity;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.PrivateFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.rpc.version.Release;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's data directory: its lock, its identity, the last known cluster state (to find its peers
/// after a restart), and the locations of logs and stores.
///
/// Thread-safe.
public final class NodeDirectory implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NodeDirectory.class);
  private static final String IDENTITY = "identity.properties";
  private static final long FULL_BELOW_BYTES = 1 << 20;

  private final Path root;
  private final FileChannel lockChannel;
  private final FileLock lock;
  private final StateFiles stateFiles; // guarded by this
  private @Nullable ClusterState saved; // guarded by this

  private NodeDirectory(Path root, FileChannel lockChannel, FileLock lock) {
    this.root = root;
    this.lockChannel = lockChannel;
    this.lock = lock;
    this.stateFiles = new StateFiles(root);
  }

  /// Creates the directory if needed, locks it, and closes it to other users.
  ///
  /// @throws IOException if the directory is unusable, is in use by another process, or was written
  ///   by an incompatible release; the directory is then unchanged
  public static NodeDirectory open(Path root) throws IOException {
    DurableFiles.createDirectories(root);
    FileChannel channel =
        FileChannel.open(root.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = tryLock(channel);
    if (lock == null) {
      channel.close();
      throw new IOException(
          "data directory " + root + " is in use by another node; stop it or choose another");
    }
    NodeDirectory directory = new NodeDirectory(root, channel, lock);
    try {
      directory.requireReadable();
      if (!PrivateFiles.closeToOthers(root)) {
        log.atWarn()
            .addKeyValue("directory", root)
            .log("other users can read the data directory; choose one that the node's user owns");
      }
      StoreDirectory.deleteTree(directory.outgoing());
    } catch (IOException e) {
      directory.close();
      throw e;
    }
    return directory;
  }

  /// As {@link #open}, for a node that will run replicas.
  ///
  /// @throws IOException also if the file system has no hard links
  public static NodeDirectory openToServe(Path root) throws IOException {
    NodeDirectory directory = open(root);
    try {
      directory.requireHardLinks();
    } catch (IOException e) {
      directory.close();
      throw e;
    }
    return directory;
  }

  /// A replica that cannot link an ingested file can never apply its entry.
  private void requireHardLinks() throws IOException {
    Path link = root.resolve("LOCK.link");
    Files.deleteIfExists(link);
    try {
      Files.createLink(link, root.resolve("LOCK"));
    } catch (IOException | UnsupportedOperationException e) {
      if (Files.getFileStore(root).getUsableSpace() < FULL_BELOW_BYTES) {
        return; // a node must start on a full disk, where the attempt proves nothing
      }
      throw new IOException(
          "data directory %s needs a file system with hard links, such as ext4 or XFS: %s"
              .formatted(root, e.getMessage()),
          e);
    }
    Files.delete(link);
  }

  private void requireReadable() throws IOException {
    int version = state().map(ClusterVersions::of).orElse(ClusterVersions.BUILD.newest());
    if (version < ClusterVersions.OLDEST_MIGRATED) {
      throw new IOException(
          ("%s cannot be used: its cluster version %d is older than that of any release. Start"
                  + " 0.4.0 on it and finalize that upgrade (halcyon admin upgrade finalize)")
              .formatted(root, version));
    }
    if (version > ClusterVersions.BUILD.newest()) {
      throw new IOException(
          root
              + " cannot be used: "
              + ClusterVersions.BUILD.refusal("halcyon " + Release.name(), version).orElseThrow());
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  public Path raft() {
    return root.resolve("raft");
  }

  public Path stores() {
    return root.resolve("stores");
  }

  /// Returns the directory of checkpoints that are being sent. It is emptied at each start.
  public Path outgoing() {
    return root.resolve("outgoing");
  }

  /// Returns where the files of damaged replicas are kept as evidence.
  public Path damaged() {
    return root.resolve("damaged");
  }

  public Path root() {
    return root;
  }

  /// Returns the identity as of the last start; empty for a node that belongs to no cluster yet.
  ///
  /// @throws IOException if the file is damaged: the node must not guess its identity
  public Optional<NodeIdentity> identity() throws IOException {
    Path file = root.resolve(IDENTITY);
    if (!StrictFiles.exists(file)) {
      return Optional.empty();
    }
    try {
      Properties properties = new Properties();
      properties.load(new StringReader(Files.readString(file)));
      NodeIdentity identity =
          new NodeIdentity(
              required(properties, "cluster"),
              new NodeId(Long.parseLong(required(properties, "node"))),
              Long.parseLong(required(properties, "incarnation")));
      if (!required(properties, "checksum").equals(checksum(identity))) {
        throw new IllegalArgumentException("wrong checksum");
      }
      return Optional.of(identity);
    } catch (IllegalArgumentException | CharacterCodingException e) {
      throw new IOException("identity file " + file + " is damaged: " + e.getMessage(), e);
    }
  }

  private static String checksum(NodeIdentity identity) {
    CRC32C crc = new CRC32C();
    crc.update(identity.toString().getBytes(StandardCharsets.UTF_8));
    return "%08x".formatted(crc.getValue());
  }

  /// Increments the incarnation number, and persists the new identity.
  public NodeIdentity nextStart(NodeIdentity identity) {
    NodeIdentity next = identity.nextStart();
    try {
      save(next);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot count a new incarnation in " + root, e);
    }
    return next;
  }

  /// Persists an identity.
  public void save(NodeIdentity identity) throws IOException {
    Properties properties = new Properties();
    properties.setProperty("cluster", identity.clusterId());
    properties.setProperty("node", Long.toString(identity.node().value()));
    properties.setProperty("incarnation", Long.toString(identity.incarnation()));
    properties.setProperty("checksum", checksum(identity));
    StringWriter text = new StringWriter();
    properties.store(text, "Written by the node; do not edit or copy to another node.");
    replace(IDENTITY, text.toString().getBytes(StandardCharsets.UTF_8));
  }

  /// Returns the last cluster state that was saved.
  public synchronized Optional<ClusterState> state() throws IOException {
    return stateFiles.read();
  }

  /// Persists a cluster state, unless a newer one has been saved since the directory was opened.
  public synchronized void saveState(ClusterState state) {
    if (saved != null && (saved.getVersion() > state.getVersion() || saved.equals(state))) {
      return;
    }
    try {
      requireOpen();
      stateFiles.write(state);
      saved = state;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot save the cluster state in " + root, e);
    }
  }

  /// Returns whether this node has held a replica of the shard. If so, its log must exist, or the
  /// replica has lost entries that it acknowledged.
  public boolean hasHeld(ShardId shard) {
    return isMarked("held", shard);
  }

  /// Returns the shards whose replicas this node holds or has lost.
  public Set<ShardId> held() {
    Set<ShardId> found = new TreeSet<>();
    try {
      for (Path file : StrictFiles.list(root.resolve("held"))) {
        ShardId.parse(file.getFileName().toString()).ifPresent(found::add);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list the replicas in " + root, e);
    }
    return found;
  }

  /// Removes the marker files of a replica that has moved away.
  public void forget(ShardId shard) {
    try {
      Files.deleteIfExists(mark("repairing", shard));
      Files.deleteIfExists(mark("held", shard));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot note the end of " + shard + " in " + root, e);
    }
  }

  /// Records that this node holds a replica of the shard.
  public void markHeld(ShardId shard) {
    var _ = mark("held", "the replica", shard);
  }

  /// Returns whether a rebuild of this node's replica of the shard is unfinished. Such a replica
  /// must not vote.
  public boolean isRepairing(ShardId shard) {
    return isMarked("repairing", shard);
  }

  /// Records that the replica is being rebuilt. Returns false if that was already recorded.
  public boolean markRepairing(ShardId shard) {
    return mark("repairing", "the repair", shard);
  }

  /// Removes the marker file of a finished rebuild.
  public void repaired(ShardId shard) {
    try {
      if (Files.deleteIfExists(mark("repairing", shard))) {
        DurableFiles.force(root.resolve("repairing"));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot note the repair of " + shard + " in " + root, e);
    }
  }

  private boolean mark(String kind, String what, ShardId shard) {
    if (isMarked(kind, shard)) {
      return false;
    }
    try {
      DurableFiles.createDirectories(root.resolve(kind));
      replace(kind + "/" + shard, new byte[0]);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot note " + what + " of " + shard + " in " + root, e);
    }
    return true;
  }

  private boolean isMarked(String kind, ShardId shard) {
    try {
      return StrictFiles.exists(mark(kind, shard));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot look for " + mark(kind, shard), e);
    }
  }

  private Path mark(String kind, ShardId shard) {
    return root.resolve(kind).resolve(shard.toString());
  }

  /// Opens the persisted bound of the node's clock.
  ///
  /// @throws IOException if the node has an identity and its bound is damaged or missing
  public FileHlcBound hlcBound(PhysicalClock physical) throws IOException {
    return FileHlcBound.open(
        root.resolve("hlc-bound"), physical, StrictFiles.exists(root.resolve(IDENTITY)));
  }

  private synchronized void replace(String name, byte[] content) throws IOException {
    requireOpen();
    DurableFiles.write(root.resolve(name), content);
  }

  private void requireOpen() throws IOException {
    if (!lock.isValid()) {
      throw new IOException("the directory is closed, and may be another node's by now");
    }
  }

  private static String required(Properties properties, String name) {
    String value = properties.getProperty(name);
    if (value == null) {
      throw new IllegalArgumentException("no " + name);
    }
    return value;
  }

  @Override
  public synchronized void close() throws IOException {
    lock.release();
    lockChannel.close();
  }
}
