package io.halcyon.raftstorage.log;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.AppliedPosition;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StagedFiles;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Where a replica's store lives, and how a fetched checkpoint takes its place.
///
/// A checkpoint is written aside, verified, and renamed to its ready name; from that rename on it
/// will be installed, now or by the next {@link #open} after a crash. The states on disk:
///
/// ```
/// DIR            the store
/// DIR.fetching   a checkpoint that is not whole yet: the next attempt goes on with it
/// DIR.ready      a verified checkpoint that is to replace the store
/// DIR.retired    the store that was replaced: deleted at the next occasion
/// DIR.staged     the files that log entries ingest
/// ```
///
/// {@link #store} may be called by any thread; the other methods by one thread at a time, except
/// that {@link #receive} may run beside reads, {@link #discardUnneeded} and {@link #close}.
public final class StoreHome implements AutoCloseable {
  private static final String FETCHING = ".fetching";
  private static final String READY = ".ready";
  private static final String RETIRED = ".retired";
  private static final long NONE = -1;

  private final ShardId shard;
  private final Path directory;
  private final Path fetching;
  private final Path ready;
  private final Path retired;
  private final StorageEnvironment environment;
  private final StagedFiles staged;
  private volatile @Nullable ShardStore store;
  private final ReentrantLock receiving = new ReentrantLock();

  /// What the store had when a checkpoint was last wanted.
  private volatile long stuckAt;

  private @Nullable Thread receiver; // guarded by this
  private volatile boolean closed;

  /// Whether a checkpoint has been damaged: one of the store's own tables may be to blame.
  private volatile boolean distrusted;

  /// Where the checkpoint ends that is ready, until it has been installed; else {@link #NONE}.
  private volatile long readyIndex = NONE;

  private volatile AppliedPosition durable = new AppliedPosition(0, 0);

  /// Has the last word on a checkpoint.
  @FunctionalInterface
  public interface Need {
    /// Returns whether it is to be installed; nothing must stand in its way then.
    boolean confirm(AppliedPosition checkpoint) throws IOException;
  }

  private StoreHome(ShardId shard, Path directory, StorageEnvironment environment)
      throws IOException {
    this.shard = shard;
    this.directory = directory.toAbsolutePath();
    this.environment = environment;
    this.fetching = sibling(FETCHING);
    this.ready = sibling(READY);
    this.retired = sibling(RETIRED);
    this.staged = StagedFiles.open(shard, this.directory);
  }

  /// Opens the store in `directory`, after finishing an install that a crash interrupted.
  ///
  /// @throws HalcyonException with `Corrupted` if the store is damaged
  public static StoreHome open(ShardId shard, Path directory, StorageEnvironment environment)
      throws IOException {
    var home = new StoreHome(shard, directory, environment);
    if (StrictFiles.isDirectory(home.ready)) {
      home.swap();
    }
    deleteTree(home.retired);
    DurableFiles.createDirectories(home.directory);
    home.store = ShardStore.open(shard, home.directory, environment);
    home.stuckAt = home.store().appliedIndex();
    return home;
  }

  /// Returns the store as of now.
  ///
  /// @throws HalcyonException with `Unavailable` during a swap and after {@link #close}
  public ShardStore store() {
    ShardStore current = store;
    if (current == null) {
      throw new HalcyonException(new Failure.Unavailable("the store of " + shard + " is not open"));
    }
    return current;
  }

  public StagedFiles staged() {
    return staged;
  }

  /// Returns why the store serves nothing any more, or null while it does.
  public @Nullable Failure failure() {
    ShardStore current = store;
    return current == null ? null : current.failure();
  }

  /// Returns what the store has on disk; during a swap and after {@link #close} the last known.
  public AppliedPosition durable() {
    ShardStore current = store;
    if (current != null) {
      durable = current.durable();
    }
    return durable;
  }

  /// Fetches a checkpoint that covers the log up to `minIndex`, verifies it and marks it as ready.
  ///
  /// @param need is asked about a checkpoint that is whole
  /// @return what the checkpoint contains; nothing if it is empty or not needed, or the last one
  ///   has yet to be installed
  /// @throws IOException if the checkpoint could not be fetched whole, is damaged or too old
  public Optional<AppliedPosition> receive(
      CheckpointSource source, NodeId from, long minIndex, Need need) throws IOException {
    receiving.lock();
    try {
      receivedBy(Thread.currentThread());
      if (closed) {
        throw new IOException("the store of " + shard + " is closed");
      }
      // The log may have been purged for the last one already.
      return readyIndex == NONE ? receiveNow(source, from, minIndex, need) : Optional.empty();
    } finally {
      receivedBy(null);
      receiving.unlock();
    }
  }

  private synchronized void receivedBy(@Nullable Thread thread) {
    receiver = thread;
  }

  private Optional<AppliedPosition> receiveNow(
      CheckpointSource source, NodeId from, long minIndex, Need need) throws IOException {
    ShardStore current = store;
    stuckAt = current == null ? Long.MAX_VALUE : current.appliedIndex();
    deleteTree(ready);
    Files.createDirectories(fetching);
    if (!distrusted) {
      offerTables();
    }
    source.fetch(shard, from, minIndex, fetching);
    AppliedPosition position = verified();
    if (position.index() < minIndex) {
      throw new IOException(
          "checkpoint of " + shard + " ends at " + position.index() + ", wanted " + minIndex);
    }
    if (position.term() == 0 || !need.confirm(position)) {
      deleteTree(fetching);
      return Optional.empty();
    }
    synchronizeFiles(fetching);
    DurableFiles.move(fetching, ready);
    readyIndex = position.index();
    return Optional.of(position);
  }

  /// Puts the store's tables where the source may use them. If the log has gone on too far during
  /// one fetch, the next so takes only what has changed.
  private void offerTables() throws IOException {
    try (var tables = Files.newDirectoryStream(directory, "*.sst")) {
      for (Path table : tables) {
        try {
          Files.createLink(fetching.resolve(table.getFileName()), table);
        } catch (FileAlreadyExistsException | NoSuchFileException _) {
          // An earlier attempt has fetched one of that name, or it has just been compacted.
        }
      }
    }
  }

  private AppliedPosition verified() throws IOException {
    try {
      return ShardStore.verify(shard, fetching, environment);
    } catch (HalcyonException e) {
      distrusted = true;
      deleteTree(fetching);
      throw new IOException("checkpoint of " + shard + " is damaged: " + e.getMessage(), e);
    }
  }

  /// Deletes the part of a checkpoint that has been fetched, if the store has got on without it.
  public void discardUnneeded() throws IOException {
    if (store().appliedIndex() > stuckAt && receiving.tryLock()) {
      try {
        deleteTree(fetching);
        stuckAt = Long.MAX_VALUE;
      } finally {
        receiving.unlock();
      }
    }
  }

  /// Replaces the store by the checkpoint that {@link #receive} made ready, if that is newer.
  /// Either way the store has on disk afterwards what the checkpoint had, so that the log may go.
  ///
  /// @return whether the store was replaced
  /// @throws HalcyonException if the new store cannot be opened; the replica must stop then
  public boolean install() throws IOException {
    if (readyIndex == NONE) {
      return false;
    }
    ShardStore old = store();
    boolean newer = readyIndex > old.appliedIndex();
    if (newer) {
      store = null;
      old.close();
      swap();
      store = ShardStore.open(shard, directory, environment);
    } else {
      old.flush();
    }
    deleteTree(newer ? retired : ready);
    readyIndex = NONE;
    return newer;
  }

  private void swap() throws IOException {
    if (StrictFiles.isDirectory(directory)) {
      deleteTree(retired);
      Files.move(directory, retired, StandardCopyOption.ATOMIC_MOVE);
    }
    DurableFiles.move(ready, directory);
  }

  /// Returns whether a checkpoint is being fetched.
  public synchronized boolean receiving() {
    return receiver != null;
  }

  /// Returns whether {@link #close} has been called.
  public boolean closed() {
    return closed;
  }

  /// Ends a fetch and waits for that, as the next to open this place would write to the same files;
  /// then closes the store. Calling it twice is harmless.
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      if (receiver != null) {
        receiver.interrupt();
      }
    }
    receiving.lock();
    try {
      staged.close();
      closeStore();
    } finally {
      receiving.unlock();
    }
  }

  private void closeStore() {
    ShardStore current = store;
    store = null;
    if (current != null) {
      current.close();
    }
  }

  /// Deletes the store and all that belongs to it; only after {@link #close}.
  public void delete() throws IOException {
    deleteCheckpoints(directory);
    deleteTree(directory);
  }

  /// Deletes what lies beside a store that is not open: the next one there would install it.
  public static void deleteCheckpoints(Path store) throws IOException {
    for (String suffix : List.of(FETCHING, READY, RETIRED, StagedFiles.SUFFIX)) {
      deleteTree(store.resolveSibling(store.getFileName() + suffix));
    }
  }

  private Path sibling(String suffix) {
    return parent().resolve(directory.getFileName() + suffix);
  }

  private Path parent() {
    Path parent = directory.getParent();
    if (parent == null) {
      throw new IllegalArgumentException("a store cannot live in the root directory");
    }
    return parent;
  }

  /// Deletes a file or directory with all that is in it, if it exists.
  public static void deleteTree(Path path) throws IOException {
    if (!StrictFiles.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    List<Path> deepestFirst;
    try (var tree = Files.walk(path)) {
      deepestFirst = tree.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path each : deepestFirst) {
      Files.deleteIfExists(each);
    }
  }

  private static void synchronizeFiles(Path directory) throws IOException {
    List<Path> all;
    try (var tree = Files.walk(directory)) {
      all = tree.toList();
    }
    for (Path each : all) {
      DurableFiles.force(each);
    }
  }
}
