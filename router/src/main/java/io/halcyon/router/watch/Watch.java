package io.halcyon.router.watch;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.internal.v1.WatchShardRequest;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.dispatch.Backoff;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.router.shardmap.ShardRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/// One client's watch: a lane for each shard concerned, merged by {@link WatchMerge}.
///
/// A lane whose stream ends is opened again, on the new leader, from the lane's last resolved
/// timestamp. When the ring moves, all lanes begin anew after what has been emitted. Flow control
/// goes end to end: a client that does not read lets the buffer fill, then shards are not asked for
/// more; a client that stays so for too long is told to resume later. One that finds no room for
/// its buffer is *suspended*: it has no lanes until its turn has come ({@link BufferRoom}).
///
/// Owned by its event loop: every method but {@link #start}, {@link #wake} and {@link #cancel} runs
/// there.
public final class Watch {
  private static final int WINDOW_MAX = 4;

  /// What a shard with a backlog sends in one message, about.
  private static final int SHARD_MESSAGE_BYTES = 1 << 20;

  private static final Duration STALLED = Duration.ofSeconds(10);
  private static final Duration RING_WAIT = Duration.ofMinutes(1);
  // A tenth less than a millisecond for each: a tick that comes a little early still reports.
  private static final long PROGRESS_SLACK_NANOS = 900_000;
  // Events of one shard wait for the others' resolved timestamps, so these come often.
  private static final int SHARD_PROGRESS_MILLIS_MAX = 200;

  private static final class Lane {
    final int index;
    ShardRoute route;
    @Nullable ShardStream stream;
    int attempt;
    int pauses;
    int withheld;
    long asked;
    long heardNanos;

    /// Whether more is about to come: it has yet to say something, or has told changes last.
    boolean busy = true;

    /// When its resolved timestamp last moved, or was last helped to.
    long movedNanos;

    long resolved;

    Lane(int index, ShardRoute route, long nowNanos) {
      this.movedNanos = nowNanos;
      this.index = index;
      this.route = route;
    }
  }

  private final Dispatcher dispatcher;
  private final ShardStreams streams;
  private final ScheduledExecutorService loop;
  private final Backoff backoff;
  private final WatchConfig config;
  private final Watched watched;
  private final WatchSink sink;
  private final Watches owner;
  private final int progressMillis;
  private final BufferRoom room;
  private final Runnable evict;

  private final List<Lane> lanes = new ArrayList<>();
  private WatchMerge merge;
  private long epoch;
  private int rounds;
  private int generation;
  private boolean opened;
  private boolean suspended;
  private boolean ended;
  private boolean drainQueued;
  private long sentNanos;
  private long takenNanos;

  Watch(Watches owner, Watched watched, WatchSink sink) {
    this.owner = owner;
    this.dispatcher = owner.dispatcher();
    this.streams = owner.streams();
    this.loop = owner.loop();
    this.backoff = owner.backoff();
    this.config = owner.config();
    this.watched = watched;
    this.sink = sink;
    this.progressMillis = watched.progressMillis();
    this.room = new BufferRoom(owner.room(), config.bufferBytesMax());
    if (sink.isInternal()) {
      room.close(); // nothing is counted from then on
    }
    this.evict = () -> loop.execute(this::suspend);
    this.merge = merge(0, watched.after());
  }

  private WatchMerge merge(int laneCount, Cursor after) {
    return new WatchMerge(laneCount, after, config.messageBytesMax(), watched.inParts());
  }

  /// Begins; any thread, once.
  public void start() {
    loop.execute(() -> {
      takenNanos = dispatcher.nowNanos();
      sentNanos = takenNanos;
      restart();
      tick();
    });
  }

  /// Says that the client can take more; any thread.
  public void wake() {
    loop.execute(this::drain);
  }

  /// Ends the watch because the client has left; any thread.
  public void cancel() {
    loop.execute(() -> finish(null));
  }

  /// Ends the watch with a failure, also before it has begun; any thread.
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
        this::end);
  }

  private void open(ShardMap map) {
    List<Integer> shards = watched.shards(map);
    Cursor after = opened ? merge.emitted() : watched.after();
    epoch = map.epoch();
    merge = merge(shards.size(), after);
    for (int shard : shards) {
      ShardRoute route = map.route(shard);
      if (route == null) {
        closeLanes();
        restart();
        return;
      }
      lanes.add(new Lane(lanes.size(), route, dispatcher.nowNanos()));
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
    // Replicas move while the ring stays.
    ShardRoute current = dispatcher.view().current().route(lane.route.shard());
    lane.route = current == null ? lane.route : current;
    int attempt = ++lane.attempt;
    lane.heardNanos = dispatcher.nowNanos();
    lane.withheld = 0;
    lane.asked = lane.route.candidate(attempt);
    String address = dispatcher.view().current().address(lane.asked);
    if (address == null) {
      laneEnded(lane, attempt, new Failure.Unavailable("no known address for a replica"));
      return;
    }
    int shardProgress =
        lanes.size() == 1 ? progressMillis : Math.min(progressMillis, SHARD_PROGRESS_MILLIS_MAX);
    WatchShardRequest open =
        watched
            .request()
            .setShard(lane.route.shard())
            .setEpoch(owned)
            .setAfterTimestamp(merge.reopen(lane.index))
            .setProgressMillis(shardProgress)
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
    // What is asked for ahead fits the half of the buffer that is kept free, if one each does.
    long fitting = config.bufferBytesMax() / 2 / SHARD_MESSAGE_BYTES / lanes.size();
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
    lane.heardNanos = dispatcher.nowNanos();
    if (message.getResolvedTimestamp() > lane.resolved) {
      lane.resolved = message.getResolvedTimestamp();
      lane.movedNanos = lane.heardNanos;
    }
    lane.pauses = 0;
    lane.withheld++;
    lane.busy = message.getEventsCount() > 0;
    rounds = 1;
    lane.route.confirmed(lane.asked);
    if (!merge.add(lane.index, message)) {
      laneEnded(lane, attempt, new Failure.Internal("changes out of order"));
      return;
    }
    if (!room.holds(merge.bufferedBytes(), lane.heardNanos)) {
      suspend();
    }
    if (lane.busy) {
      drain();
    } else if (!drainQueued) {
      // Draining visits every lane, so progress reports that arrive together share one pass.
      drainQueued = true;
      loop.execute(() -> {
        drainQueued = false;
        drain();
      });
    }
  }

  private void suspend() {
    if (ended || suspended) {
      return;
    }
    suspended = true;
    generation++;
    closeLanes();
    room.dropped(merge.bufferedBytes());
    merge = merge(0, merge.emitted());
  }

  private void resume() {
    room.granted(dispatcher.nowNanos());
    suspended = false;
    rounds = 0;
    restart();
  }

  /// Waits for its turn, once the client takes messages; and lets him know meanwhile that the
  /// stream lives.
  private void whileSuspended() {
    long now = dispatcher.nowNanos();
    room.await(
        now,
        () -> loop.execute(this::resume),
        () -> loop.execute(() -> finish(overloaded("the router has no memory for the watch"))));
    takenNanos = now;
    if (opened && now - sentNanos >= progressMillis * PROGRESS_SLACK_NANOS) {
      sentNanos = now;
      sink.send(
          WatchResponse.newBuilder().setResolvedTimestamp(merge.emitted().resolved()).build());
    }
  }

  private void laneEnded(Lane lane, int attempt, Failure failure) {
    if (stale(lane, attempt)) {
      return;
    }
    lane.attempt++;
    cancelStream(lane);
    switch (failure) {
      case Failure.NotOwner _ -> restart();
      case Failure.NotLeader f -> {
        long hint = f.leaderHint() == null ? 0 : f.leaderHint().value();
        lane.route.denied(lane.asked, hint);
        reopenLater(lane);
      }
      case Failure.OutOfRange f ->
          finish(
              new Failure.OutOfRange(
                  f.detail()
                      + "; the changes in between are no longer known: watch from now, without a timestamp, then read the keys for their current values"));
      case Failure.Invalid f -> finish(f);
      case Failure.Denied f -> finish(f);
      case Failure.Unsupported f -> finish(f);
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
        lane.route.suspect(lane.asked);
        reopenLater(lane);
      }
    }
  }

  private void reopenLater(Lane lane) {
    LoopTimer.after(loop, backoff.nanos(lane.pauses++), () -> openLane(lane));
  }

  /// Sends what is complete as far as the client takes it, then lets the shards go on.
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
      sentNanos = now;
      takenNanos = now;
      room.stalled(false, evict);
      sink.send(message);
    }
    if (!ended) {
      boolean busy = lanes.isEmpty() || lanes.stream().anyMatch(lane -> lane.busy);
      room.drained(merge.bufferedBytes(), busy, dispatcher.nowNanos());
      room.stalled(!sink.ready(), evict);
      pull();
    }
  }

  private void pull() {
    boolean filling = merge.bufferedBytes() > config.bufferBytesMax() / 2;
    boolean stuckOnClient = filling && !sink.ready();
    for (Lane lane : lanes) {
      ShardStream stream = lane.stream;
      boolean allowed = !filling || (!stuckOnClient && merge.isLaggard(lane.index));
      if (stream != null && lane.withheld > 0 && allowed) {
        int count = lane.withheld;
        lane.withheld = 0;
        stream.request(count);
      }
    }
  }

  /// Runs once in each progress interval: reports progress, notices a slow client, a silent shard,
  /// and a ring that has moved.
  private void tick() {
    if (ended) {
      return;
    }
    long now = dispatcher.nowNanos();
    if (!sink.ready() && now - takenNanos > config.slowClientTimeout().toNanos()) {
      finish(overloaded("the client is not reading the watch's events"));
      return;
    }
    drain();
    if (!lanes.isEmpty() && dispatcher.view().current().epoch() > epoch) {
      restart();
    }
    for (Lane lane : List.copyOf(lanes)) {
      if (now - lane.movedNanos > StalledShards.AGE.toNanos() && lane.withheld == 0) {
        lane.movedNanos = now;
        owner.stalled().clear(lane.route.shard(), epoch);
      }
      boolean silent = now - lane.heardNanos > STALLED.toNanos() + progressMillis * 1_000_000L;
      if (silent && lane.stream != null && lane.withheld == 0) {
        laneEnded(lane, lane.attempt, new Failure.Unavailable("shard is silent"));
      }
    }
    LoopTimer.after(loop, progressMillis * 1_000_000L, this::tick);
  }

  /// Not to be tried again: it would end at the same place.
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

  private void finish(@Nullable Failure failure) {
    if (ended) {
      return;
    }
    ended = true;
    closeLanes();
    room.close();
    if (failure != null) {
      sink.end(failure);
    }
    owner.ended(this);
  }

  private void closeLanes() {
    lanes.forEach(Watch::cancelStream);
    lanes.clear();
  }

  private static void cancelStream(Lane lane) {
    ShardStream stream = lane.stream;
    lane.stream = null;
    if (stream != null) {
      stream.cancel();
    }
  }
}
