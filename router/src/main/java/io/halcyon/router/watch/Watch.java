package io.halcyon.router.watch;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.load.Backoff;
import io.halcyon.core.tenant.FairSlots;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.TenantAccount;
import io.halcyon.proto.internal.v1.WatchShardRequest;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.router.shardmap.ShardRoute;
import io.halcyon.rpc.Bugs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/// One client's watch: a lane for each shard concerned, merged by {@link WatchMerge}.
///
/// A lane whose stream ends is reopened on the new leader, from the lane's last resolved timestamp.
/// When the ring changes, all lanes restart after the last emitted change. Backpressure is end to
/// end: if the client does not read, the buffer fills and no more messages are requested from the
/// shards. A client that stalls for too long gets an error and must resume later. A watch that gets
/// no memory for its buffer is *suspended*: it has no lanes until memory is granted ({@link
/// WatchBufferMemory}). A watch ends if a shard stays out of reach, so that its client tries
/// another router.
///
/// Owned by its event loop: every method but {@link #start}, {@link #wake} and {@link #cancel} runs
/// there.
public final class Watch {
  private static final int WINDOW_MAX = 4;
  private static final int FRUITLESS_RESUMES_MAX = 10;

  /// Nothing can be emitted before each shard has sent a message, so the lanes share this size.
  private static final int ALL_MESSAGES_BYTES = 16 << 20;

  private static final int MESSAGE_BYTES_MIN = 16 << 10;
  private static final int MESSAGE_BYTES_MAX = 1 << 20;

  private static final Duration STALLED = Duration.ofSeconds(10);
  private static final long TICK_MILLIS_MAX = 1_000;

  /// How long a watch from now waits for transactions with intents on its keys before it starts
  /// without them.
  private static final Duration START_WAIT = Duration.ofSeconds(1);

  private static final Duration RING_WAIT = Duration.ofMinutes(1);
  // Nanoseconds per millisecond, less a tenth, so that a slightly early tick still reports
  // progress.
  private static final long PROGRESS_SLACK_NANOS = 900_000;
  // One shard's events wait for the other shards' resolved timestamps, so those must be reported
  // often.
  private static final int SHARD_PROGRESS_MILLIS_MAX = 200;

  private static final class Lane {
    final int index;
    ShardRoute route;
    @Nullable ShardStream stream;
    int attempt;
    int backoffs;
    int withheld;
    long targetNode;
    long lastMessageNanos;

    /// Whether more events are likely: the lane has sent no message yet, or its last message had
    /// events.
    boolean busy = true;

    /// When its resolved timestamp last advanced, or its old intents were last pushed.
    long lastAdvanceNanos;

    long resolved;

    /// When the shard was last known to be within reach.
    long reachedNanos;

    /// Why its stream last ended, unless a message has arrived since.
    @Nullable Failure failure;

    Lane(int index, ShardRoute route, long nowNanos, long reachedNanos) {
      this.reachedNanos = reachedNanos;
      this.lastAdvanceNanos = nowNanos;
      this.index = index;
      this.route = route;
    }
  }

  private final Dispatcher dispatcher;
  private final ShardStreams streams;
  private final ScheduledExecutorService loop;
  private final Backoff backoff;
  private final WatchConfig config;
  private final WatchTarget target;
  private final WatchSink sink;
  private final TenantAccount account;
  private final Watches owner;
  private final int progressMillis;
  private final WatchBufferMemory memory;
  private final Runnable evict;

  private final List<Lane> lanes = new ArrayList<>();
  private WatchMerge merge;
  private long epoch;
  private int rounds;
  private int generation;
  private int fruitlessResumes;
  private boolean opened;
  private boolean suspended;
  private boolean ended;
  private int idleLanes;
  private long sentNanos;
  private long takenNanos;
  private long startedNanos;

  /// When all shards were last known to be within reach.
  private long reachedNanos;

  /// Whether the lanes report only resolved timestamps, to fix the start of a watch from now.
  private boolean seekingStart;

  Watch(Watches owner, WatchTarget target, WatchSink sink, TenantAccount account) {
    this.owner = owner;
    this.account = account;
    this.dispatcher = owner.dispatcher();
    this.streams = owner.streams();
    this.loop = owner.loop();
    this.backoff = owner.backoff();
    this.config = owner.config();
    this.target = target;
    this.sink = sink;
    this.progressMillis = target.progressMillis();
    this.memory = new WatchBufferMemory(owner.pool(), account.tenant(), config.bufferBytesMax());
    if (sink.isInternal()) {
      memory.close(); // a closed reservation counts nothing
    }
    this.evict = () -> loop.execute(this::suspend);
    this.merge = merge(0, target.after());
  }

  private WatchMerge merge(int laneCount, Cursor after) {
    return new WatchMerge(laneCount, after, config.messageBytesMax(), target.inParts());
  }

  /// Starts the watch. Callable once, from any thread.
  public void start() {
    loop.execute(() -> {
      takenNanos = dispatcher.nowNanos();
      sentNanos = takenNanos;
      startedNanos = takenNanos;
      reachedNanos = takenNanos;
      restart();
      tick();
    });
  }

  /// Signals that the client can accept more messages. Callable from any thread.
  public void wake() {
    loop.execute(this::drain);
  }

  /// Ends the watch because the client has left. Callable from any thread.
  public void cancel() {
    loop.execute(() -> finish(null));
  }

  /// Ends the watch with a failure, even before it has started. Callable from any thread.
  public void end(Failure failure) {
    loop.execute(() -> finish(failure));
  }

  private void restart() {
    if (ended) {
      return;
    }
    closeLanes();
    int round = rounds++;
    int current = ++generation;
    long deadline = dispatcher.nowNanos() + RING_WAIT.toNanos();
    dispatcher.withMap(
        round,
        deadline,
        map ->
            loop.execute(() -> {
              if (!ended && generation == current) {
                open(map);
              }
            }),
        failure -> loop.execute(() -> fail(failure)));
  }

  private void open(ShardMap map) {
    List<Integer> shards = target.shards(map);
    Cursor after = opened ? merge.emitted() : target.after();
    epoch = map.epoch();
    merge = merge(shards.size(), after);
    for (int shard : shards) {
      ShardRoute route = map.route(shard);
      if (route == null) {
        closeLanes();
        restart();
        return;
      }
      lanes.add(new Lane(lanes.size(), route, dispatcher.nowNanos(), reachedNanos));
    }
    List.copyOf(lanes).forEach(this::openLane);
  }

  private void openLane(Lane lane) {
    if (ended || lanes.size() <= lane.index || lanes.get(lane.index) != lane) {
      return;
    }
    long owned = dispatcher.view().current().ownedEpoch(lane.route.shard());
    if (owned > epoch) {
      restart();
      return;
    }
    // Replicas can move without a ring change.
    ShardRoute current = dispatcher.view().current().route(lane.route.shard());
    lane.route = current == null ? lane.route : current;
    int attempt = ++lane.attempt;
    lane.lastMessageNanos = dispatcher.nowNanos();
    lane.withheld = 0;
    lane.targetNode = lane.route.candidate(attempt);
    String address = dispatcher.view().current().address(lane.targetNode);
    if (address == null) {
      laneEnded(lane, attempt, new Failure.Unavailable("no known address for a replica"));
      return;
    }
    int shardProgress =
        lanes.size() == 1 ? progressMillis : Math.min(progressMillis, SHARD_PROGRESS_MILLIS_MAX);
    int messageBytes =
        Math.clamp(ALL_MESSAGES_BYTES / lanes.size(), MESSAGE_BYTES_MIN, MESSAGE_BYTES_MAX);
    Tenant holder = FairSlots.holder(account.tenant());
    WatchShardRequest open =
        (seekingStart || sink.wantsOnlyProgress()
                ? WatchTarget.progressRequest()
                : target.request())
            .setShard(lane.route.shard())
            .setEpoch(owned)
            .setPurpose(sink.purpose())
            .setDatabase(holder.database())
            .setRole(holder.role())
            .setAdministrator(account.quotas().administrator())
            .setAfterTimestamp(merge.reopen(lane.index))
            .setProgressMillis(shardProgress)
            .setMessageBytes(messageBytes)
            .build();
    ShardStream stream =
        streams.open(
            address,
            open,
            new ShardStreams.Listener() {
              @Override
              public void message(WatchResponse message) {
                loop.execute(() -> received(lane, attempt, message));
              }

              @Override
              public void ended(Failure failure) {
                loop.execute(() -> laneEnded(lane, attempt, failure));
              }
            });
    lane.stream = stream;
    // Prefetched messages must fit into the free half of the buffer, but each lane gets at least
    // one.
    long fitting = config.bufferBytesMax() / 2 / messageBytes / lanes.size();
    stream.request(Math.clamp(fitting, 1, WINDOW_MAX));
  }

  private boolean stale(Lane lane, int attempt) {
    return ended
        || lane.attempt != attempt
        || lanes.size() <= lane.index
        || lanes.get(lane.index) != lane;
  }

  private void received(Lane lane, int attempt, WatchResponse message) {
    if (stale(lane, attempt)) {
      return;
    }
    lane.lastMessageNanos = dispatcher.nowNanos();
    lane.reachedNanos = lane.lastMessageNanos;
    if (message.getResolvedTimestamp() > lane.resolved) {
      lane.resolved = message.getResolvedTimestamp();
      lane.lastAdvanceNanos = lane.lastMessageNanos;
    }
    lane.backoffs = 0;
    lane.failure = null;
    lane.withheld++;
    boolean busy = message.getEventsCount() > 0;
    if (busy != lane.busy) {
      lane.busy = busy;
      idleLanes += busy ? -1 : 1;
    }
    rounds = 1;
    lane.route.confirmLeader(lane.targetNode);
    if (!merge.add(lane.index, message)) {
      laneEnded(lane, attempt, new Failure.Internal("changes out of order"));
      return;
    }
    if (!memory.tryReserve(merge.bufferedBytes(), lane.lastMessageNanos)) {
      suspend();
    }
    drain();
  }

  private void suspend() {
    if (ended || suspended) {
      return;
    }
    suspended = true;
    generation++;
    closeLanes();
    memory.onBufferDropped(merge.bufferedBytes());
    merge = merge(0, merge.emitted());
  }

  private void resume() {
    memory.onGranted(dispatcher.nowNanos());
    suspended = false;
    rounds = 0;
    restart();
  }

  /// Waits for memory once the client accepts messages, and meanwhile sends progress messages as
  /// heartbeats.
  private void whileSuspended() {
    if (sink.isInternal()) {
      resume();
      return;
    }
    long now = dispatcher.nowNanos();
    memory.await(now, () -> loop.execute(this::resume), () -> loop.execute(this::onNoMemory));
    takenNanos = now;
    if (opened && now - sentNanos >= progressMillis * PROGRESS_SLACK_NANOS) {
      sentNanos = now;
      sink.send(
          WatchResponse.newBuilder().setResolvedTimestamp(merge.emitted().resolved()).build());
    }
  }

  private void onNoMemory() {
    memory.onRefused();
    fail(overloaded("the router has no memory for the watch"));
  }

  private void laneEnded(Lane lane, int attempt, Failure failure) {
    if (stale(lane, attempt)) {
      return;
    }
    lane.attempt++;
    lane.failure = failure;
    cancelStream(lane);
    switch (failure) {
      case Failure.NotOwner _ -> restart();
      case Failure.NotLeader f -> {
        long hint = f.leaderHint() == null ? 0 : f.leaderHint().value();
        lane.route.onNotLeader(lane.targetNode, hint);
        reopenLater(lane);
      }
      case Failure.OutOfRange f ->
          fail(
              new Failure.OutOfRange(
                  f.detail()
                      + "; the changes in between are no longer known: watch from now, without a timestamp, then read the keys for their current values"));
      case Failure.Invalid f -> fail(f);
      case Failure.Denied f -> fail(f);
      case Failure.Unsupported f -> fail(f);
      case Failure.Internal f when Bugs.isBug(f) -> fail(f);
      // The client retries, and can name the shard's limit if it gives up.
      case Failure.Overloaded f when !opened && sink.purpose() == Purpose.CLIENT_WATCH -> fail(f);
      case Failure.Unavailable _,
          Failure.Blocked _,
          Failure.Overloaded _,
          Failure.DeadlineExceeded _,
          Failure.Ambiguous _,
          Failure.RetryWindowPassed _,
          Failure.WrongValue _,
          Failure.ClockSkew _,
          Failure.Corrupted _,
          Failure.Internal _,
          Failure.OfTransaction _ -> {
        lane.route.invalidateLeader(lane.targetNode);
        reopenLater(lane);
      }
    }
  }

  private void reopenLater(Lane lane) {
    LoopTimer.after(loop, backoff.jitteredNanos(lane.backoffs++), () -> openLane(lane));
  }

  /// Sends complete events while the client accepts them, then requests more from the shards.
  private void drain() {
    if (suspended) {
      if (!ended && sink.ready()) {
        whileSuspended();
      }
      return;
    }
    while (!ended && sink.ready()) {
      long now = dispatcher.nowNanos();
      boolean progress = !opened || now - sentNanos >= progressMillis * PROGRESS_SLACK_NANOS;
      long tooLarge = merge.tooLarge(config.bufferBytesMax());
      if (tooLarge != 0) {
        finish(beyondBuffer(tooLarge));
        return;
      }
      WatchResponse message = merge.next(progress);
      if (message == null) {
        takenNanos = now;
        break;
      }
      Failure refusal = sink.refusal();
      if (refusal != null) {
        finish(refusal);
        return;
      }
      opened = true;
      fruitlessResumes = 0;
      sentNanos = now;
      takenNanos = now;
      memory.setStalled(false, evict);
      sink.send(message);
      if (seekingStart) {
        seekingStart = false;
        merge = merge(0, merge.emitted());
        restart();
      }
    }
    if (!ended) {
      boolean busy = lanes.isEmpty() || idleLanes < lanes.size();
      memory.shrink(merge.bufferedBytes(), busy, dispatcher.nowNanos());
      memory.setStalled(!sink.ready(), evict);
      pull();
    }
  }

  private void pull() {
    boolean filling = merge.bufferedBytes() > config.bufferBytesMax() / 2;
    if (filling && !sink.ready()) {
      return;
    }
    // A restart closes the lanes before it replaces their merge.
    while (!lanes.isEmpty()) {
      int index = merge.nextToRead(filling);
      if (index < 0) {
        return;
      }
      Lane lane = lanes.get(index);
      ShardStream stream = lane.stream;
      if (stream != null) {
        int count = lane.withheld;
        lane.withheld = 0;
        stream.request(count);
      }
    }
  }

  /// Runs at least once per progress interval. It reports progress, and detects a slow client, a
  /// silent shard and a ring change.
  private void tick() {
    if (ended) {
      return;
    }
    long now = dispatcher.nowNanos();
    if (!sink.ready() && now - takenNanos > config.slowClientTimeout().toNanos()) {
      fail(overloaded("the client is not reading the watch's events"));
    }
    drain();
    if (!lanes.isEmpty() && dispatcher.view().current().epoch() > epoch) {
      restart();
    }
    boolean unstarted = !opened && target.after().resolved() == 0;
    if (unstarted && !seekingStart && !suspended && now - startedNanos > START_WAIT.toNanos()) {
      seekingStart = true;
      merge = merge(0, target.after());
      restart();
    }
    for (Lane lane : List.copyOf(lanes)) {
      if (now - lane.lastAdvanceNanos > StalledShards.AGE.toNanos() && lane.withheld == 0) {
        lane.lastAdvanceNanos = now;
        owner.stalled().pushOldIntents(lane.route.shard(), epoch);
      }
      boolean silent =
          now - lane.lastMessageNanos > STALLED.toNanos() + progressMillis * 1_000_000L;
      if (silent && lane.stream != null && lane.withheld == 0) {
        laneEnded(lane, lane.attempt, new Failure.Unavailable("shard is silent"));
      }
    }
    endIfUnreachable(now);
    LoopTimer.after(loop, Math.min(progressMillis, TICK_MILLIS_MAX) * 1_000_000L, this::tick);
  }

  private void endIfUnreachable(long now) {
    long earliest = lanes.isEmpty() && !suspended ? reachedNanos : now;
    String what = "the cluster";
    for (Lane lane : lanes) {
      if (lane.withheld > 0 || waitsAtShard(lane, now)) {
        lane.reachedNanos = now;
      } else if (lane.reachedNanos - earliest < 0) {
        earliest = lane.reachedNanos;
        what =
            "shard "
                + lane.route.shard()
                + (lane.failure == null ? "" : " (" + lane.failure.message() + ")");
      }
    }
    reachedNanos = earliest;
    if (now - reachedNanos > sink.unreachableMax().toNanos()) {
      fail(
          new Failure.Unavailable(
              "the router has had no progress from %s for %d s; %s"
                  .formatted(what, sink.unreachableMax().toSeconds(), resumePoint())));
    }
  }

  /// Returns whether a shard has accepted the lane's stream and answers other requests. It is then
  /// reading history or waiting for a commit.
  private boolean waitsAtShard(Lane lane, long now) {
    return lane.stream != null
        && now - lane.lastMessageNanos > StalledShards.AGE.toNanos()
        && owner.stalled().hasAnsweredSince(lane.route.shard(), lane.reachedNanos);
  }

  /// Not retryable: a retry would fail at the same timestamp.
  private static Failure beyondBuffer(long timestamp) {
    return new Failure.Unsupported(
        "one transaction has changed more than router.watch.buffer-bytes-max: follow these keys with a change feed, or scan them and watch after timestamp "
            + timestamp);
  }

  private Failure overloaded(String why) {
    return new Failure.Overloaded(why + "; " + resumePoint(), Duration.ofSeconds(1));
  }

  private String resumePoint() {
    return "resume after timestamp " + merge.emitted().resolved();
  }

  /// Ends the watch, or suspends it if its consumer wants it to resume.
  private void fail(Failure failure) {
    boolean resumes =
        sink.resumesAfter(failure)
            && (failure instanceof Failure.Overloaded
                || ++fruitlessResumes <= FRUITLESS_RESUMES_MAX);
    if (!resumes) {
      finish(failure);
      return;
    }
    suspend();
    takenNanos = dispatcher.nowNanos();
    reachedNanos = takenNanos;
    wake();
  }

  private void finish(@Nullable Failure failure) {
    if (ended) {
      return;
    }
    ended = true;
    closeLanes();
    memory.close();
    if (failure != null) {
      sink.end(failure);
    }
    owner.ended(this);
  }

  private void closeLanes() {
    lanes.forEach(Watch::cancelStream);
    lanes.clear();
    idleLanes = 0;
  }

  private static void cancelStream(Lane lane) {
    ShardStream stream = lane.stream;
    lane.stream = null;
    if (stream != null) {
      stream.cancel();
    }
  }
}
