package io.halcyon.txn.fake;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.txn.bound.LogBound;
import io.halcyon.txn.cache.TimestampCache;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.participant.Effect;
import io.halcyon.txn.participant.Input;
import io.halcyon.txn.participant.Participant;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.participant.StepTime;
import io.halcyon.txn.participant.TermBound;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Value;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A single-replica shard with a participant, its state and its log bound. Tests start new terms on
/// demand.
public final class FakeShard {
  public static final ParticipantConfig CONFIG =
      new ParticipantConfig(1_000, 20, 500, 10, 600_000, 100, 2 << 20);
  private static final long LEAD_MILLIS = 1_000;

  private final ParticipantConfig config;
  private final FakeState state = new FakeState();
  private final LogBound bound = new LogBound(LEAD_MILLIS);
  private final List<Effect.Propose> held = new ArrayList<>();
  private int proposalCount;
  private int renewalCount;
  private final Map<Long, Response> answers = new HashMap<>();
  private final Map<Long, Long> shown = new HashMap<>();
  private final Map<Long, Long> lockWaits = new HashMap<>();
  private final Map<Long, Failure> refusals = new HashMap<>();
  private final List<Long> unread = new ArrayList<>();
  private boolean holding;
  private boolean renews = true;
  private long term;
  private long calls;
  private long millis = 10_000;
  private long hlc;
  private long closed;
  private long graceMillis;
  private @Nullable Participant participant;

  public FakeShard() {
    this(CONFIG);
  }

  public FakeShard(ParticipantConfig config) {
    this.config = config;
    elect();
    // The first term's low-water mark is long past.
    millis += 2 * LEAD_MILLIS;
  }

  /// Starts a new term. All in-memory state is lost.
  public void elect() {
    term++;
    held.clear();
    bound.elected(term);
    bound.applied(term, bound.next(0, millis));
    participant =
        new Participant(
            config,
            TermBound.of(bound, term),
            state,
            new TimestampCache(1 << 10, 4, bound.lowWater(term)),
            FakeShard::appended,
            (_, entries) -> namedRows(entries),
            LockTable.seeded(term << 32));
  }

  /// Sends a request and returns its call number.
  public long ask(Request request) {
    return ask(request, Long.MAX_VALUE - millis);
  }

  /// Sends a request whose caller times out after `patienceMillis`.
  public long ask(Request request, long patienceMillis) {
    calls++;
    step(new Input.RequestReceived(calls, request, millis + patienceMillis));
    return calls;
  }

  /// Sends a request and returns the response, or null if there is none yet.
  public @Nullable Response answer(Request request) {
    return answers.get(ask(request));
  }

  public @Nullable Failure refusal(long call) {
    return refusals.get(call);
  }

  public @Nullable Response answer(long call) {
    return answers.get(call);
  }

  /// Returns the timestamp that the floor must reach before the response is sent.
  public long shown(long call) {
    return shown.getOrDefault(call, 0L);
  }

  /// Returns the call's lock wait time, or null if the call has no response yet.
  public @Nullable Long lockWaitMillis(long call) {
    return lockWaits.get(call);
  }

  /// Returns the calls that got a response since the last invocation, in order.
  public List<Long> takeAnswered() {
    List<Long> taken = List.copyOf(unread);
    unread.clear();
    return taken;
  }

  /// Keeps proposals in flight from now on.
  public void hold() {
    holding = true;
  }

  /// Applies the in-flight proposals and stops holding new ones.
  public void land() {
    holding = false;
    List<Effect.Propose> landing = List.copyOf(held);
    held.clear();
    landing.forEach(this::apply);
  }

  int proposalCount() {
    return proposalCount;
  }

  /// Returns how many entries were replicated only to advance the bound.
  public int renewalCount() {
    return renewalCount;
  }

  public int inFlight() {
    return held.size();
  }

  public List<Change> changesInFlight() {
    return held.stream().flatMap(propose -> propose.changes().stream()).toList();
  }

  /// Stops renewals of the bound, as on a partitioned leader.
  public void cutOff() {
    renews = false;
  }

  /// Lets time pass in which the leader's process does not run.
  public void stall(long duration) {
    graceMillis = duration;
    pass(duration);
  }

  public void pass(long duration) {
    millis += duration;
    step(new Input.Tick());
  }

  /// Advances the closed timestamp towards `lagMillis` behind the clock, as a leader does.
  public void closeTimestamp(long lagMillis) {
    closed = Math.max(closed, participant().maxClosableTimestamp(now() - (lagMillis << 16)));
    participant().closeTimestamp(closed);
  }

  /// Returns how far a watch of this shard trails the clock.
  public long resolvedLagMillis() {
    return millis - (Math.min(closed, participant().intents().earliest() - 1) >> 16);
  }

  public FakeState state() {
    return state;
  }

  public Participant participant() {
    if (participant == null) {
      throw new IllegalStateException("no term yet");
    }
    return participant;
  }

  /// Returns a fresh timestamp of the leader's clock.
  public long now() {
    hlc = Math.max(hlc + 1, millis << 16);
    return hlc;
  }

  /// Merges the timestamp of a received message into the HLC.
  public void observe(long timestamp) {
    hlc = Math.max(hlc, timestamp);
  }

  private void step(Input input) {
    for (Effect effect : participant().step(input, new StepTime(now(), millis, graceMillis))) {
      switch (effect) {
        case Effect.Propose propose -> {
          if (holding) {
            held.add(propose);
          } else {
            apply(propose);
          }
        }
        case Effect.Reply reply -> {
          answers.put(reply.call(), reply.response());
          shown.put(reply.call(), reply.requiredFloor());
          lockWaits.put(reply.call(), reply.lockWaitMillis());
          unread.add(reply.call());
        }
        case Effect.Read(var read) -> {
          try {
            read.run(state);
          } catch (HalcyonException e) {
            read.fail(e);
          }
          step(new Input.ReadDone(read));
        }
        case Effect.Drop _ -> {}
        case Effect.Refuse refuse -> refusals.put(refuse.call(), refuse.failure());
        case Effect.RenewBound renew -> {
          if (renews) {
            renewalCount++;
            bound.applied(term, bound.next(renew.readAt(), millis));
            step(new Input.BoundMoved());
          }
        }
      }
    }
  }

  private void apply(Effect.Propose propose) {
    proposalCount++;
    observe(propose.latest());
    propose.changes().forEach(state::apply);
    bound.applied(term, bound.next(propose.latest(), millis));
    step(new Input.ProposalCompleted(propose.proposal(), true));
  }

  /// An index entry's value is its row's key. The row is on the same shard if both keys have the
  /// same first byte.
  private static List<Key> namedRows(List<Row> entries) {
    List<Key> owned = new ArrayList<>();
    for (Row entry : entries) {
      byte[] row = Objects.requireNonNull(entry.version().value()).bytes();
      if (row[0] == entry.key().bytes()[0]) {
        owned.add(new Key(row));
      }
    }
    return owned;
  }

  /// Appends the patch to the stored value. An empty patch is not applicable to any value.
  private static @Nullable Value appended(Value stored, Value patch) {
    int length = patch.bytes().length;
    byte[] both =
        ByteBuffer.allocate(stored.bytes().length + length)
            .put(stored.bytes())
            .put(patch.bytes())
            .array();
    return length == 0 ? null : new Value(both, 0);
  }
}
