package io.halcyon.raftstorage.log;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.engine.ingest.StagedFiles;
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

/// Manages the directory of a replica's store, and replaces the store with a fetched checkpoint.
///
/// A checkpoint is written to a separate directory, verified, and renamed to its ready name. That
/// rename commits the install, which completes now or in the next {@link #open} after a crash. The
/// directories are:
///
/// ```
/// DIR            the store
/// DIR.fetching   an incomplete checkpoint; the next attempt resumes it
/// DIR.ready      a verified checkpoint that will replace the store
/// DIR.retired    the replaced store, which is about to be deleted
/// DIR.staged     the files that log entries ingest
/// ```
///
/// Any thread may call {@link #store}. The other methods are for one thread at a time, except that
/// {@link #receive} may run concurrently with reads, {@link #discardUnneeded} and {@link #close}.
///
/// Without its workarounds for Ratis, these tests fail:
/// - `StoreDirectoryTest#aCheckpointThatIsNotNewerLeavesTheStoreDurableUpToIt`
/// - `StoreDirectoryTest#aCheckpointThatWaitsToBeInstalledIsNotGivenUpForTheNext`
public final class StoreDirectory implements AutoCloseable {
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

  /// The store's applied index when a checkpoint was last requested.
  private volatile long appliedAtFetch;

  private @Nullable Thread receiver; // guarded by this
  private volatile boolean closed;

  /// Whether a fetched checkpoint was damaged. A reused SST file of the local store may be the
  /// cause.
  private volatile boolean reuseDisabled;

  /// The index of the checkpoint that is ready but not yet installed; otherwise {@link #NONE}.
  private volatile long readyIndex = NONE;

  private volatile AppliedPosition durable = new AppliedPosition(0, 0);

  /// Makes the final decision whether to install a checkpoint.
  @FunctionalInterface
  public interface InstallCheck {
    /// Returns whether to install the checkpoint. If so, the log must be prepared for the install.
    boolean confirm(AppliedPosition checkpoint) throws IOException;
  }

  private StoreDirectory(ShardId shard, Path directory, StorageEnvironment environment)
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
  public static StoreDirectory open(ShardId shard, Path directory, StorageEnvironment environment)
      throws IOException {
    var storeDir = new StoreDirectory(shard, directory, environment);
    if (StrictFiles.isDirectory(storeDir.ready)) {
      storeDir.swap();
    }
    deleteTree(storeDir.retired);
    DurableFiles.createDirectories(storeDir.directory);
    storeDir.store = ShardStore.open(shard, storeDir.directory, environment);
    storeDir.appliedAtFetch = storeDir.store().appliedIndex();
    return storeDir;
  }

  /// Returns the current store.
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

  /// Returns the fatal failure that stopped the store, or null.
  public @Nullable Failure failure() {
    ShardStore current = store;
    return current == null ? null : current.failure();
  }

  /// Returns the store's durable position. During a swap and after {@link #close}, returns the last
  /// known one.
  public AppliedPosition durable() {
    ShardStore current = store;
    if (current != null) {
      durable = current.durable();
    }
    return durable;
  }

  /// Fetches a checkpoint that covers the log up to `minIndex`, verifies it and marks it as ready.
  ///
  /// @param installCheck called once the checkpoint is complete
  /// @return the checkpoint's position; empty if the checkpoint is empty or not needed, or if the
  ///   previous one is not yet installed
  /// @throws IOException if the checkpoint could not be fetched completely, is damaged or is too
  ///   old
  public Optional<AppliedPosition> receive(
      CheckpointSource source, NodeId from, long minIndex, InstallCheck installCheck)
      throws IOException {
    receiving.lock();
    try {
      setReceiver(Thread.currentThread());
      if (closed) {
        throw new IOException("the store of " + shard + " is closed");
      }
      // Do not replace a ready checkpoint: the log may already have been purged up to it.
      return readyIndex == NONE
          ? receiveNow(source, from, minIndex, installCheck)
          : Optional.empty();
    } finally {
      setReceiver(null);
      receiving.unlock();
    }
  }

  private synchronized void setReceiver(@Nullable Thread thread) {
    receiver = thread;
  }

  private Optional<AppliedPosition> receiveNow(
      CheckpointSource source, NodeId from, long minIndex, InstallCheck installCheck)
      throws IOException {
    ShardStore current = store;
    appliedAtFetch = current == null ? Long.MAX_VALUE : current.appliedIndex();
    deleteTree(ready);
    Files.createDirectories(fetching);
    if (!reuseDisabled) {
      linkTablesForReuse();
    }
    source.fetch(shard, from, minIndex, fetching);
    AppliedPosition position = verified();
    if (position.index() < minIndex) {
      throw new IOException(
          "checkpoint of " + shard + " ends at " + position.index() + ", wanted " + minIndex);
    }
    if (position.term() == 0 || !installCheck.confirm(position)) {
      deleteTree(fetching);
      return Optional.empty();
    }
    syncFiles(fetching);
    DurableFiles.move(fetching, ready);
    readyIndex = position.index();
    return Optional.of(position);
  }

  /// Hard-links the store's SST files into the fetch directory, so that the source can reuse them.
  /// If the log advanced too far during one fetch, the next then transfers only the changed files.
  private void linkTablesForReuse() throws IOException {
    try (var tables = Files.newDirectoryStream(directory, "*.sst")) {
      for (Path table : tables) {
        try {
          Files.createLink(fetching.resolve(table.getFileName()), table);
        } catch (FileAlreadyExistsException | NoSuchFileException _) {
          // An earlier attempt has fetched a file of that name, or a compaction has just deleted
          // the file.
        }
      }
    }
  }

  private AppliedPosition verified() throws IOException {
    try {
      return ShardStore.verify(shard, fetching, environment);
    } catch (HalcyonException e) {
      reuseDisabled = true;
      deleteTree(fetching);
      throw new IOException("checkpoint of " + shard + " is damaged: " + e.getMessage(), e);
    }
  }

  /// Deletes a partially fetched checkpoint if the store has made progress without it.
  public void discardUnneeded() throws IOException {
    if (store().appliedIndex() > appliedAtFetch && receiving.tryLock()) {
      try {
        deleteTree(fetching);
        appliedAtFetch = Long.MAX_VALUE;
      } finally {
        receiving.unlock();
      }
    }
  }

  /// Replaces the store with the checkpoint that {@link #receive} prepared, if that is newer. In
  /// either case the store is then durable up to the checkpoint's index, so the log may be purged.
  ///
  /// @return whether the store was replaced
  /// @throws HalcyonException if the new store cannot be opened; the replica must then stop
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

  /// Cancels any fetch and waits for it, because the next instance for this directory would write
  /// to the same files. Then closes the store. Idempotent.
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

  /// Deletes the store and its sibling directories. Call only after {@link #close}.
  public void delete() throws IOException {
    deleteCheckpoints(directory);
    deleteTree(directory);
  }

  /// Deletes the sibling directories of a store that is not open. Otherwise the next store there
  /// would install a leftover checkpoint.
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

  /// Deletes a file or directory recursively, if it exists.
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

  private static void syncFiles(Path directory) throws IOException {
    List<Path> all;
    try (var tree = Files.walk(directory)) {
      all = tree.toList();
    }
    for (Path each : all) {
      DurableFiles.force(each);
    }
  }
}
