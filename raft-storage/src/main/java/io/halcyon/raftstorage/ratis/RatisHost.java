package io.halcyon.raftstorage.ratis;

import io.halcyon.core.config.DurationText;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Machine;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.engine.maintenance.ScrubThrottle;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.log.CheckpointSource;
import io.halcyon.raftstorage.log.LogListener;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.ratis.files.CheckpointLogTrimmer;
import io.halcyon.raftstorage.ratis.files.LogSegments;
import io.halcyon.raftstorage.ratis.files.MembersFile;
import io.halcyon.raftstorage.ratis.files.TermFile;
import io.halcyon.raftstorage.ratis.internal.CommitSignal;
import io.halcyon.raftstorage.ratis.internal.ElectionTimeouts;
import io.halcyon.raftstorage.ratis.internal.LargeBufferPool;
import io.halcyon.raftstorage.ratis.internal.RatisInternals;
import io.halcyon.raftstorage.ratis.rpc.RatisTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Raft server of a process. It hosts one replica of each of many shards.
///
/// Groups are added one by one with {@link #open}, also after a restart, when {@link #existing}
/// lists them. Ratis's own discovery of groups at startup is avoided, because one damaged log would
/// stop them all. The server therefore starts on an empty directory, and is pointed to the logs
/// afterwards.
///
/// Thread-safe. {@link #open}, {@link #remove} and {@link #close} block and must not be called from
/// a listener.
public final class RatisHost implements AutoCloseable {
  /// The maximum overhead that Ratis adds to an entry in the log.
  static final int ENTRY_OVERHEAD_BYTES = 1024;

  /// The parent directory of the groups' log directories.
  static final String GROUPS = "groups";

  /// A stalled replica gets this many times `node.raft.apply-timeout` to close.
  private static final int STALLED_CLOSE_FACTOR = 4;

  private static final Logger logger = LoggerFactory.getLogger(RatisHost.class);

  private final RaftConfig config;
  private final Setup setup;
  private final PhysicalClock clock;
  private final GroupNames names;
  private final Path groups;
  private final RaftServer server;
  private final HostThreads threads;
  private final LogMemory memory;
  private final LargeBufferPool buffers = new LargeBufferPool();
  private final CompletableFuture<Failure> died = new CompletableFuture<>();
  private volatile boolean closing;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final ConcurrentHashMap<RaftGroupId, StateMachine> opening = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<ShardId, RatisLog> logs = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<ShardId, ApplyWatchdog> watchdogs = new ConcurrentHashMap<>();

  /// The identity, directory and dependencies of this server.
  ///
  /// @param clusterId servers of different clusters reject each other
  /// @param directory holds the logs of all groups
  /// @param transport the transport between servers
  public record Setup(
      String clusterId,
      NodeId self,
      Path directory,
      PeerAddresses addresses,
      CheckpointSource checkpoints,
      RatisTransport transport) {}

  private RatisHost(RaftConfig config, Setup setup, long heapBytes) throws IOException {
    this.config = config;
    this.setup = setup;
    this.clock = setup.transport().clock();
    this.names = GroupNames.of(setup.clusterId());
    this.groups = setup.directory().resolve(GROUPS);
    Path empty = setup.directory().resolve("empty");
    DurableFiles.createDirectories(groups);
    Files.createDirectories(empty);
    RaftProperties properties = RatisProperties.of(config, empty);
    var parameters = new Parameters();
    setup.transport().configure(properties, parameters, setup.addresses().address(setup.self()));
    this.server =
        RaftServer.newBuilder()
            .setServerId(GroupNames.peer(setup.self()))
            .setStateMachineRegistry(this::machineOf)
            .setProperties(properties)
            .setParameters(parameters)
            .setThreadGroup(new RatisThreads(setup.self(), this::threadDied))
            .build();
    this.threads = new HostThreads(setup.self().toString());
    this.memory = new LogMemory(config, heapBytes, this::divisions, threads.fetch());
    RatisProperties.check(properties);
    RatisProperties.useGroupPauses(properties, config);
    server.start();
    RatisProperties.useStorage(properties, groups);
    threads.everySecond(
        clock, () -> RatisProperties.stretchFirstElection(properties, config, clock));
    threads.everySecond(clock, this::watch);
    threads.everySecond(clock, buffers::trim);
    threads.everySecond(clock, memory::startCheck);
  }

  /// Checks that the Ratis on the class path has the private members that Halcyon uses. A process
  /// calls this before it opens any data.
  ///
  /// @throws HalcyonException with `Internal`, naming both versions and all missing members
  public static void verifyRatis() {
    RatisInternals.verify();
  }

  /// Starts a server, after {@link #verifyRatis}.
  ///
  /// @throws HalcyonException with `Unavailable` if the address or the directory cannot be used
  public static RatisHost start(RaftConfig config, Setup setup) {
    return start(config, setup, Machine.current().heapBytes());
  }

  /// @param heapBytes the heap of which the logs may use a part
  static RatisHost start(RaftConfig config, Setup setup, long heapBytes) {
    verifyRatis();
    try {
      return new RatisHost(config, setup, heapBytes);
    } catch (IOException | UncheckedIOException e) {
      throw new HalcyonException(
          new Failure.Unavailable("the Raft server cannot start: " + e.getMessage()), e);
    }
  }

  private StateMachine machineOf(RaftGroupId group) {
    StateMachine machine = opening.get(group);
    if (machine == null) {
      throw new IllegalStateException("no store was opened for " + group);
    }
    return machine;
  }

  /// Returns the shards whose logs are in the directory, open or not.
  public Set<ShardId> existing() {
    Set<ShardId> found = new TreeSet<>();
    try (var directories = Files.list(groups)) {
      directories.forEach(d -> names.shard(d.getFileName().toString()).ifPresent(found::add));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found;
  }

  /// Opens this node's replica of `shard`, new or existing.
  ///
  /// @param members the voters of a new shard, which must be the same on each of them; empty for a
  ///   replica that a leader will add as a learner. An existing log's own configuration takes
  ///   precedence
  /// @throws HalcyonException with `Corrupted` if the log or the store is damaged. Both are left
  ///   unchanged, and other shards are not affected
  public ReplicatedLog open(
      ShardId shard,
      List<NodeId> members,
      Path storeDirectory,
      StorageEnvironment environment,
      LogListener listener) {
    RaftGroupId group = names.group(shard);
    Path directory = groups.resolve(group.getUuid().toString());
    boolean existed = hasLog(shard, directory);
    StoreDirectory storeDir = openStore(shard, directory, storeDirectory, environment);
    try {
      if (!existed && storeDir.store().durable().term() != 0) {
        throw new HalcyonException(
            new Failure.Corrupted(shard, "the store is there, but its log is missing"));
      }
      var events = new LogEvents(shard, listener, threads.events());
      var tasks =
          new ReplicaTasks(
              config, threads, memory, setup.checkpoints(), () -> setup.transport().fetched(group));
      ApplyWatchdog watchdog =
          watchdogs.computeIfAbsent(shard, _ -> new ApplyWatchdog(shard, config.applyTimeout()));
      var machine = new ShardStateMachine(shard, storeDir, events, tasks, watchdog, buffers);
      LogMetricRegistries.addSyncListener(member(group), events::synced);
      return add(shard, group, members, machine);
    } catch (RuntimeException | Error e) {
      storeDir.close();
      throw e;
    }
  }

  private static boolean hasLog(ShardId shard, Path directory) {
    try {
      return StrictFiles.isDirectory(directory);
    } catch (IOException e) {
      throw unusableFiles(shard, e);
    }
  }

  private static HalcyonException unusableFiles(ShardId shard, IOException e) {
    return new HalcyonException(
        new Failure.Unavailable("files of " + shard + " cannot be used: " + e), e);
  }

  /// Creates an empty log for a new replica that starts from a checkpoint. {@link #open} refuses a
  /// store without a log.
  public void createLog(ShardId shard) throws IOException {
    DurableFiles.createDirectories(groups.resolve(names.group(shard).getUuid().toString()));
  }

  /// Makes the open replica of a group that started from a checkpoint stand for election as soon as
  /// a quorum would vote for it. Does not block.
  public void campaign(ShardId shard) {
    RatisLog log = logs.get(shard);
    RaftServer.Division division = division(shard);
    if (log != null && division != null) {
      new FirstElection(division, log.machine().storeDir().durable()).start();
    }
  }

  private RaftGroupMemberId member(RaftGroupId group) {
    return RaftGroupMemberId.valueOf(server.getId(), group);
  }

  private static StoreDirectory openStore(
      ShardId shard, Path directory, Path storeDirectory, StorageEnvironment environment) {
    try {
      Path current = directory.resolve("current");
      if (TermFile.damaged(current)) {
        throw new HalcyonException(
            new Failure.Corrupted(shard, "the file of term and vote is damaged"));
      }
      LogSegments.recover(current);
      MembersFile.repair(current);
      StoreDirectory storeDir = StoreDirectory.open(shard, storeDirectory, environment);
      try {
        Optional<String> damage = LogSegments.damageAtEnd(current, storeDir.durable().index());
        if (damage.isPresent()) {
          throw new HalcyonException(new Failure.Corrupted(shard, damage.get()));
        }
        CheckpointLogTrimmer.deleteObsoleteSegments(current, storeDir.durable());
      } catch (IOException | HalcyonException e) {
        storeDir.close();
        throw e;
      }
      return storeDir;
    } catch (ReadErrors.UnreadableFileException e) {
      throw new HalcyonException(e.failure(shard), e);
    } catch (IOException e) {
      throw unusableFiles(shard, e);
    }
  }

  private RatisLog add(
      ShardId shard, RaftGroupId group, List<NodeId> members, ShardStateMachine machine) {
    if (opening.putIfAbsent(group, machine) != null) {
      throw new IllegalStateException(shard + " is open already");
    }
    try {
      var request =
          GroupManagementRequest.newAdd(
              client,
              server.getId(),
              nextCall(),
              RaftGroup.valueOf(group, peers(members, RaftPeerRole.FOLLOWER)),
              false);
      var reply = server.groupManagementAsync(request).join();
      if (!reply.isSuccess()) {
        throw new CompletionException(reply.getException());
      }
      RaftServer.Division division = server.getDivision(group);
      CommitSignal.install(division);
      ElectionTimeouts.install(division, clock);
      machine.trackSyncs(division);
      var log = new RatisLog(shard, this, machine, division);
      refuseGap(shard, log.machine());
      logs.put(shard, log);
      return log;
    } catch (CompletionException | IOException | HalcyonException e) {
      abandon(group, machine);
      throw openFailure(shard, machine, e);
    }
  }

  /// Ratis would wait forever for entries that were purged but are not in the store.
  private void refuseGap(ShardId shard, ShardStateMachine machine) {
    RaftServer.Division division = machine.division();
    if (division != null) {
      Optional<String> gap =
          LogSegments.gapAfterStore(
              division.getRaftLog().getStartIndex(), machine.storeDir().durable().index());
      if (gap.isPresent()) {
        throw new HalcyonException(new Failure.Corrupted(shard, gap.get()));
      }
    }
  }

  private void abandon(RaftGroupId group, ShardStateMachine machine) {
    machine.closing();
    opening.remove(group);
    var storage = machine.storage();
    try {
      removeGroup(group, false);
      machine.close();
      if (storage != null) {
        storage.close(); // Ratis keeps the directory's lock after a failed start
      }
    } catch (IOException e) {
      logger.atWarn().addKeyValue("group", group).setCause(e).log("log not released");
    }
  }

  private static HalcyonException openFailure(
      ShardId shard, ShardStateMachine machine, Exception e) {
    if (e instanceof HalcyonException known) {
      return known;
    }
    var storage = machine.storage();
    if (storage != null) {
      try {
        Optional<String> damage =
            LogSegments.damageOrGap(
                storage.getStorageDir().getCurrentDir().toPath(),
                machine.storeDir().durable().index());
        if (damage.isPresent()) {
          return new HalcyonException(new Failure.Corrupted(shard, damage.get()), e);
        }
      } catch (ReadErrors.UnreadableFileException unreadable) {
        return new HalcyonException(unreadable.failure(shard), e);
      } catch (IOException damageUnknown) {
        e.addSuppressed(damageUnknown);
      }
    }
    return new HalcyonException(
        new Failure.Unavailable("the log of " + shard + " cannot be opened: " + e), e);
  }

  List<RaftPeer> peers(List<NodeId> nodes, RaftPeerRole role) {
    return nodes.stream()
        .map(node ->
            RaftPeer.newBuilder()
                .setId(GroupNames.peer(node))
                .setAddress(setup.addresses().address(node))
                .setStartupRole(role)
                .build())
        .toList();
  }

  /// Purges a replica's log as of the first call for a generation. This takes several calls,
  /// between which the leader must append entries.
  ///
  /// @return whether the purge is complete; false if the replica is not open
  public boolean eraseLog(ShardId shard, long generation) throws IOException {
    RatisLog log = logs.get(shard);
    RaftServer.Division division = log == null ? null : log.machine().division();
    try {
      return log != null
          && division != null
          && log.machine().erasure().advance(generation, division, log.machine().staged());
    } catch (IllegalStateException e) {
      throw new IOException("the log of " + shard + " has been closed", e);
    }
  }

  /// Returns the directory that holds the logs of damaged replicas.
  public Path removedLogs() {
    return setup.directory().resolve("removed");
  }

  /// Returns the current store of an open shard.
  public Optional<ShardStore> store(ShardId shard) {
    return Optional.ofNullable(logs.get(shard)).map(RatisLog::store);
  }

  /// Closes this node's replica of `shard` and removes its log from the groups directory.
  ///
  /// @param deleteData whether the log and the store are deleted; otherwise the log is moved to
  ///   `removed`
  public void remove(ShardId shard, boolean deleteData) {
    RatisLog log = logs.remove(shard);
    watchdogs.remove(shard);
    RaftGroupId group = names.group(shard);
    if (log != null) {
      log.machine().closing();
      opening.remove(group);
      removeGroup(group, true);
    }
    Path directory = groups.resolve(group.getUuid().toString());
    try {
      if (deleteData) {
        if (log != null) {
          log.machine().storeDir().delete();
        }
        StoreDirectory.deleteTree(directory);
      } else if (StrictFiles.isDirectory(directory)) {
        Path removed = removedLogs();
        Files.createDirectories(removed);
        StoreDirectory.deleteTree(removed.resolve(directory.getFileName()));
        Files.move(directory, removed.resolve(directory.getFileName()));
      }
    } catch (IOException e) {
      throw new HalcyonException(
          new Failure.Unavailable("files of " + shard + " cannot be removed: " + e), e);
    }
  }

  /// Deletes the shard's log that {@link #remove} has set aside, if any.
  public void deleteRemovedLog(ShardId shard) throws IOException {
    StoreDirectory.deleteTree(
        setup.directory().resolve("removed").resolve(names.group(shard).getUuid().toString()));
  }

  void close(ShardId shard, RatisLog log) {
    if (logs.remove(shard, log)) {
      log.machine().closing();
      RaftGroupId group = names.group(shard);
      opening.remove(group);
      removeGroup(group, true);
    }
  }

  private void removeGroup(RaftGroupId group, boolean expected) {
    var request =
        GroupManagementRequest.newRemove(client, server.getId(), nextCall(), group, false, false);
    LogMetricRegistries.removeSyncListener(member(group));
    try {
      server.groupManagementAsync(request).join();
    } catch (CompletionException e) {
      if (expected) {
        logger.atWarn().addKeyValue("group", group).setCause(e).log("group was not open");
      }
    }
  }

  /// Reads all files of the open replicas at the throttle's rate, and stops damaged replicas as a
  /// failed read would. Blocks for a long time. May run concurrently with all other calls.
  ///
  /// @return whether every file of every replica was read and found intact
  public boolean scrub(ScrubThrottle throttle) throws InterruptedException {
    boolean passed = true;
    for (RatisLog log : logs.values()) {
      passed &= throttle.onRead(0) && log.machine().scrub(throttle);
    }
    return passed;
  }

  private void watch() {
    if (server.getLifeCycleState().isClosingOrClosed() && !closing) {
      died.complete(
          new Failure.Internal(
              "the Raft server has closed itself; it does after a pause of the process of more than node.raft.pause-max, "
                  + DurationText.format(config.pauseMax())));
    }
    logs.forEach((shard, log) -> {
      log.machine().watch();
      log.checkProgress();
      if (log.machine().stopIfStalled()) {
        dieUnlessClosed(shard, log.machine().storeDir());
      }
      log.machine().trim(log::appendNoOp);
    });
  }

  /// An apply thread that never returns keeps its store open, so only a new process can open or
  /// replace the replica.
  private void dieUnlessClosed(ShardId shard, StoreDirectory storeDir) {
    Duration limit = config.applyTimeout().multipliedBy(STALLED_CLOSE_FACTOR);
    threads.after(
        limit,
        () -> {
          if (!storeDir.closed() && !closing) {
            died.complete(
                new Failure.Internal(
                    "the replica of %s has not finished applying an entry %s after it was stopped"
                        .formatted(shard, DurationText.format(limit))));
          }
        });
  }

  /// Fails the replica whose thread has died, so that it is reopened. Ratis would continue without
  /// the thread, as a leader that commits nothing or a follower that never stands for election.
  private void threadDied(Thread thread, Throwable cause) {
    for (RatisLog log : logs.values()) {
      RaftServer.Division division = log.machine().division();
      if (division != null && division.getThreadGroup().equals(thread.getThreadGroup())) {
        log.machine()
            .fail(
                new Failure.Unavailable(
                    "Raft's thread " + thread.getName() + " has died: " + cause));
      }
    }
  }

  /// Returns a future that completes with the reason if the server stops without {@link #close}.
  /// After that, replicas can be opened only on a new server.
  public CompletableFuture<Failure> whenDead() {
    return died;
  }

  RatisTransport transport() {
    return setup.transport();
  }

  PhysicalClock clock() {
    return clock;
  }

  RaftConfig config() {
    return config;
  }

  RaftServer server() {
    return server;
  }

  ClientId client() {
    return client;
  }

  long nextCall() {
    return calls.incrementAndGet();
  }

  private List<RaftServer.Division> divisions() {
    return logs.values().stream()
        .flatMap(log -> Stream.ofNullable(log.machine().division()))
        .toList();
  }

  /// Returns the division of an open shard, for tests.
  RaftServer.@Nullable Division division(ShardId shard) {
    RatisLog log = logs.get(shard);
    return log == null ? null : log.machine().division();
  }

  /// Closes all replicas and the server. Idempotent.
  @Override
  public void close() {
    closing = true;
    logs.values().forEach(log -> log.machine().closing());
    try {
      server.close();
    } catch (IOException e) {
      logger.atWarn().setCause(e).log("Raft server not closed cleanly");
    }
    logs.clear();
    opening.clear();
    threads.close();
  }
}
