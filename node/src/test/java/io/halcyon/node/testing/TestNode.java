package io.halcyon.node.testing;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.host.ReplicaContext;
import io.halcyon.node.replica.host.ReplicaListener;
import io.halcyon.node.replica.host.ReplicaMemory;
import io.halcyon.node.replica.read.ScanThreads;
import io.halcyon.node.replica.state.EvaluationExecutors;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.replica.txn.LockMemoryLimiter;
import io.halcyon.node.replica.txn.ParticipantCaches;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.log.InMemoryLog;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.txn.floor.QuorumFloor;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One node of a {@link TestShard}.
public final class TestNode implements AutoCloseable {
  /// Enough memory for 2,000 locks.
  private static final long HELD_BYTES_MAX = 1 << 20;

  private static final long TIMER_NANOS = 10_000_000;

  private record Timer(long atNanos, Runnable task) {}

  private final List<Timer> timers = new ArrayList<>();
  private final TestShard shard;
  private final NodeId id;
  private final FakeClock time = new FakeClock();
  private final ScanThreads scanThreads = new ScanThreads(2, time);
  private final HlcClock clock;
  private final QuorumFloor quorum;
  private final FloorKeeper floor;
  private final FakeLease lease = new FakeLease();
  private final List<Consumer<EntryReader>> listeners = new ArrayList<>();
  private final List<Failure> failures = new ArrayList<>();
  private @Nullable Replica replica;
  private @Nullable InMemoryLog log;
  private @Nullable FaultyLog faults;
  private boolean mute;
  private int checkpoints;

  TestNode(TestShard shard, NodeId id, int count) {
    this.shard = shard;
    this.id = id;
    this.clock = shard.clock(time);
    this.quorum =
        TestFloors.grantingTo(
            id, shard.incarnations(count).stream().map(Incarnation::node).toList());
    this.floor = new FloorKeeper(quorum, clock, (members, _) -> ask(members));
  }

  public ScanThreads scanThreads() {
    return scanThreads;
  }

  /// Opens the replica, or reopens it after {@link #close}.
  public void open() throws IOException {
    Replica opened =
        new Replica(
            shard.shard,
            new ReplicaContext(
                clock,
                floor,
                lease,
                new ReplicaMemory(
                    new LockMemoryLimiter(HELD_BYTES_MAX),
                    new MemoryPool(Long.MAX_VALUE),
                    new ParticipantCaches(Long.MAX_VALUE, () -> 1)),
                scanThreads),
            shard.config,
            new EvaluationExecutors(
                shard.tasks::add, shard.tasks::add, shard::readFromDisk, this::later),
            new ReplicaMetrics(new SimpleMeterRegistry(), shard.shard),
            new Events());
    replica = opened;
    opened.start(listener -> {
      try {
        InMemoryLog own =
            shard.log.open(
                id,
                shard.directory.resolve("store-" + id),
                shard.environment,
                this::fetch,
                listener);
        log = own;
        FaultyLog wrapped = new FaultyLog(own);
        faults = wrapped;
        return wrapped;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  /// Schedules a task. A short delay elapses when the task queue reaches the task; a long delay
  /// elapses only through `TestShard.elapse`.
  private void later(Runnable task, long delayNanos) {
    if (delayNanos >= TIMER_NANOS) {
      timers.add(new Timer(time.monotonicNanos() + delayNanos, task));
      return;
    }
    shard.tasks.add(() -> {
      time.advance(Duration.ofNanos(delayNanos));
      task.run();
    });
  }

  /// Runs the expired timers.
  void runTimers() {
    long now = time.monotonicNanos();
    List<Timer> due = timers.stream().filter(timer -> timer.atNanos() - now <= 0).toList();
    timers.removeAll(due);
    due.forEach(timer -> timer.task().run());
  }

  void listenTo(TestNode other) {
    if (other != this && !other.mute) {
      floor.onClockReading(other.id, other.clock.tick());
    }
  }

  private void ask(Set<NodeId> members) {
    for (NodeId member : members) {
      TestNode other = shard.node(member);
      if (!other.mute && other.clock.merge(clock.peek())) {
        floor.onClockReading(other.id, other.clock.tick());
      }
    }
  }

  private void fetch(ShardId of, NodeId from, long minIndex, Path into) throws IOException {
    Path scratch = shard.directory.resolve("checkpoint-" + id + "-" + checkpoints++);
    shard.node(from).store().checkpoint(scratch);
    try (var files = Files.list(scratch)) {
      for (Path file : files.toList()) {
        Files.copy(file, into.resolve(file.getFileName().toString()));
      }
    }
    StoreDirectory.deleteTree(scratch);
  }

  /// Sets whether this node withholds its clock readings from the other members.
  public void silent(boolean silent) {
    mute = silent;
  }

  /// Sets whether the outcomes of proposals are lost.
  public void loseOutcomes(boolean lose) {
    Objects.requireNonNull(faults).loseOutcomes(lose);
  }

  /// Blocks staging until the returned future is completed.
  public CompletableFuture<Void> holdStaging() {
    return Objects.requireNonNull(faults).holdStaging();
  }

  /// Makes the log report a large apply backlog from now on.
  public void fallBehind() {
    Objects.requireNonNull(faults).fallBehind();
  }

  public NodeId id() {
    return id;
  }

  public FakeClock time() {
    return time;
  }

  public HlcClock clock() {
    return clock;
  }

  public QuorumFloor quorum() {
    return quorum;
  }

  public FloorKeeper floor() {
    return floor;
  }

  public FakeLease lease() {
    return lease;
  }

  public Replica replica() {
    return Objects.requireNonNull(replica);
  }

  public InMemoryLog log() {
    return Objects.requireNonNull(log);
  }

  public ShardStore store() {
    return log().store();
  }

  /// Returns the permanent failures that the replica has reported.
  public List<Failure> failures() {
    return failures;
  }

  /// Calls the listener with every entry applied from now on.
  public void onApplied(Consumer<EntryReader> listener) {
    listeners.add(listener);
  }

  @Override
  public void close() {
    replica().close();
  }

  private final class Events implements ReplicaListener {
    @Override
    public ClusterState cluster() {
      return shard.cluster;
    }

    @Override
    public void leading(ShardId of, long term) {}

    @Override
    public void notLeading(ShardId of) {}

    @Override
    public void failed(ShardId of, Failure failure) {
      failures.add(failure);
    }

    @Override
    public void applied(ShardId of, EntryReader entry) {
      listeners.forEach(listener -> listener.accept(entry));
    }
  }
}
