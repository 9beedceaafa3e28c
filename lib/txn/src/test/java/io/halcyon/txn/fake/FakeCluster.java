package io.halcyon.txn.fake;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.coordinator.Effect;
import io.halcyon.txn.coordinator.Input;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.Routing;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.spill.SpillConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Coordinators over shards in one thread, without faults but those a test asks for. A key's shard
/// is its first character: `a1` and `a2` are together, `b1` is elsewhere.
public final class FakeCluster implements Routing {
  /// One transaction and what its session has been answered.
  public final class Session {
    private final Coordinator coordinator;
    private final List<TxnResult> answers = new ArrayList<>();
    private final Map<Class<?>, Integer> sent = new LinkedHashMap<>();
    private int sendsLeft = Integer.MAX_VALUE;
    private int rowsReceived;
    private final MemorySpillStore files = new MemorySpillStore();
    private @Nullable Class<?> fatal;
    private boolean dead;
    private long oneWayMillis;

    private Session(Coordinator coordinator) {
      this.coordinator = coordinator;
    }

    /// Says something and lets the cluster work until nothing moves without time.
    public @Nullable TxnResult say(TxnCommand command) {
      int before = answers.size();
      run(coordinator.step(new Input.CommandReceived(command), millis));
      settle();
      return answers.size() > before ? answers.getLast() : null;
    }

    /// Says something that must get an answer of that `kind` without time, and returns it.
    public <A extends TxnResult> A say(TxnCommand command, Class<A> kind) {
      return kind.cast(Objects.requireNonNull(say(command), "no answer"));
    }

    /// Says something and lets time pass until it is answered, for at most a minute.
    public TxnResult await(TxnCommand command) {
      int before = answers.size();
      say(command);
      for (int waited = 0; answers.size() == before && waited < 60_000; waited += 10) {
        pass(10);
      }
      assertThat(answers).as("answers").hasSizeGreaterThan(before);
      return answers.getLast();
    }

    /// From now on each request and each response takes half of this time.
    public Session withRoundTrip(long roundTripMillis) {
      oneWayMillis = roundTripMillis / 2;
      return this;
    }

    private void transmit(Runnable arrival) {
      if (oneWayMillis == 0) {
        arrival.run();
      } else {
        inTransit.computeIfAbsent(millis + oneWayMillis, _ -> new ArrayList<>()).add(arrival);
      }
    }

    /// Spills its writes, in small blocks and for batches of 100.
    public void spill() {
      var _ = coordinator.spill(files, new SpillConfig(256, 3, 100, 1 << 20));
    }

    public MemorySpillStore files() {
      return files;
    }

    /// Stops waiting for its commit.
    public void desert() {
      run(coordinator.step(new Input.ClientAbandoned(), millis));
      settle();
    }

    /// Returns the last answer; null if there is none.
    public @Nullable TxnResult last() {
      return answers.isEmpty() ? null : answers.getLast();
    }

    public Coordinator coordinator() {
      return coordinator;
    }

    /// Returns how many requests of a kind were sent.
    public int sent(Class<? extends Request> kind) {
      return sent.getOrDefault(kind, 0);
    }

    /// Returns how many rows shards have answered reads with.
    public int rowsReceived() {
      return rowsReceived;
    }

    public int sentInAll() {
      return sent.values().stream().mapToInt(Integer::intValue).sum();
    }

    /// Dies when it is about to send one more than `sends` requests.
    public void dieAfter(int sends) {
      sendsLeft = sends;
    }

    /// Dies when it is about to send a request of a kind.
    public void dieBefore(Class<? extends Request> kind) {
      fatal = kind;
    }

    public boolean dead() {
      return dead;
    }

    private void run(List<Effect> effects) {
      for (Effect effect : effects) {
        if (dead) {
          return;
        }
        switch (effect) {
          case Effect.ReturnResult returned -> answers.add(returned.result());
          case Effect.Send send -> {
            if (sendsLeft == 0 || send.request().getClass() == fatal) {
              dead = true;
              return;
            }
            sendsLeft--;
            if (send.request() instanceof Request.Resolve resolve) {
              carried(resolve.keys().stream().mapToLong(key -> key.bytes().length).sum());
            }
            sent.merge(send.request().getClass(), 1, Integer::sum);
            FakeShard shard = shard(send.shard());
            long carried = Math.max(hlc, send.request().latest());
            transmit(() -> {
              shard.observe(carried);
              long call = shard.ask(send.request());
              waiting.put(new Place(send.shard(), call), new Caller(this, send.call()));
            });
          }
        }
      }
    }
  }

  private static final int MESSAGE_BYTES_MAX = 4 << 20;

  private boolean oneRoundReads;

  private record Place(ShardId shard, long call) {}

  private record Caller(Session session, long call) {}

  private final Map<ShardId, FakeShard> shards = new LinkedHashMap<>();
  private final Map<Place, Caller> waiting = new HashMap<>();
  private final List<Session> sessions = new ArrayList<>();
  // The messages of distant sessions, by the time of their arrival.
  private final NavigableMap<Long, List<Runnable>> inTransit = new TreeMap<>();
  private final List<Runnable> periodic = new ArrayList<>();
  private final CoordinatorConfig config;
  private long requests;
  private long millis;
  private long hlc;

  public FakeCluster(CoordinatorConfig config) {
    this(config, FakeShard.CONFIG);
  }

  public FakeCluster(CoordinatorConfig config, ParticipantConfig ofShards) {
    this.config = config;
    for (int i = 1; i <= 3; i++) {
      shards.put(new ShardId(i), new FakeShard(ofShards));
    }
  }

  public FakeCluster() {
    this(CoordinatorConfig.DEFAULT);
  }

  public Session begin(Isolation isolation) {
    requests++;
    return begin(isolation, new RequestId(7, requests, 10_000 + requests), null, requests << 8);
  }

  public Session begin(
      Isolation isolation, RequestId request, @Nullable Key anchor, long coordinator) {
    return begin(config, new Coordinator.Start(request, coordinator, anchor, isolation, 0));
  }

  /// Begins a serializable transaction with settings of its own.
  public Session begin(CoordinatorConfig own) {
    requests++;
    RequestId request = new RequestId(7, requests, 10_000 + requests);
    return begin(
        own, new Coordinator.Start(request, requests << 8, null, Isolation.SERIALIZABLE, 0));
  }

  private Session begin(CoordinatorConfig settings, Coordinator.Start start) {
    Session session = new Session(new Coordinator(settings, this, start, millis));
    sessions.add(session);
    return session;
  }

  /// Commits one write outside of any other transaction.
  public void put(String key, String value) {
    Session session = begin(Isolation.SERIALIZABLE);
    session.say(new TxnCommand.Put(Key.of(key), value(value)));
    session.say(commit());
  }

  public static Value value(String text) {
    return new Value(text.getBytes(StandardCharsets.UTF_8), 0);
  }

  public static TxnCommand commit() {
    return new TxnCommand.Commit(Value.EMPTY, false);
  }

  /// Runs an action every 10 ms while time passes. It must not let time pass itself.
  public void everyTick(Runnable action) {
    periodic.add(action);
  }

  public long millis() {
    return millis;
  }

  /// Lets time pass, and everything happen that comes of it.
  public void pass(long duration) {
    for (long passed = 0; passed < duration; passed += 10) {
      millis += 10;
      shards.values().forEach(shard -> shard.pass(10));
      settle();
      periodic.forEach(Runnable::run);
      while (!inTransit.isEmpty() && inTransit.firstKey() <= millis) {
        inTransit.pollFirstEntry().getValue().forEach(Runnable::run);
      }
      settle();
      for (Session session : sessions) {
        if (!session.dead) {
          session.run(session.coordinator.step(new Input.Tick(), millis));
        }
      }
      settle();
    }
  }

  private void settle() {
    boolean moved = true;
    while (moved) {
      moved = false;
      for (Map.Entry<ShardId, FakeShard> entry : shards.entrySet()) {
        for (long call : entry.getValue().takeAnswered()) {
          moved = true;
          hlc = Math.max(hlc, entry.getValue().now());
          Response response = entry.getValue().answer(call);
          Caller caller = waiting.remove(new Place(entry.getKey(), call));
          if (caller != null && response != null && !caller.session.dead) {
            carried(response.rowBytes());
            if (response instanceof Response.Blocked blocked) {
              carried(
                  blocked.by().stream()
                      .mapToLong(by -> by.key().bytes().length + by.txn().anchor().bytes().length)
                      .sum());
            }
            if (response instanceof Response.Rows rows) {
              caller.session.rowsReceived += rows.rows().size();
            }
            Input answered = new Input.ResponseReceived(caller.call, response);
            Session session = caller.session;
            session.transmit(() -> session.run(session.coordinator.step(answered, millis)));
          }
        }
      }
    }
  }

  /// The wire takes no more.
  private static void carried(long bytes) {
    assertThat(bytes).as("bytes of a message").isLessThan(MESSAGE_BYTES_MAX);
  }

  public FakeShard shard(ShardId id) {
    FakeShard shard = shards.get(id);
    if (shard == null) {
      throw new IllegalArgumentException("no such shard: " + id);
    }
    return shard;
  }

  public FakeShard shardOf(String key) {
    return shard(shardOf(Key.of(key)));
  }

  /// Returns how many intents there are anywhere.
  public int intentCount() {
    return shards.values().stream().mapToInt(shard -> shard.state().intentCount()).sum();
  }

  public int recordCount() {
    return shards.values().stream().mapToInt(shard -> shard.state().recordCount()).sum();
  }

  /// From now on the keys are SQL's, which allows provisional reads and index joins.
  public void readInOneRound() {
    oneRoundReads = true;
  }

  @Override
  public boolean hasSqlKeys() {
    return oneRoundReads;
  }

  /// Returns how many proposals all shards have applied. A node puts a large one in a log entry of
  /// its own.
  public int proposalCount() {
    return shards.values().stream().mapToInt(FakeShard::proposalCount).sum();
  }

  @Override
  public ShardId shardOf(Key key) {
    return new ShardId(key.bytes()[0] - 'a' + 1);
  }

  @Override
  public List<ShardId> shardsOf(Span span) {
    Key end = span.end();
    boolean together = end != null && shardOf(end).equals(shardOf(span.start()));
    return together ? List.of(shardOf(span.start())) : List.copyOf(shards.keySet());
  }
}
