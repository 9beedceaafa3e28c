package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.RequestId;
import io.halcyon.txn.participant.AsyncRead;
import io.halcyon.txn.participant.Effect;
import io.halcyon.txn.participant.Input;
import io.halcyon.txn.participant.PageLimits;
import io.halcyon.txn.participant.ShardState;
import io.halcyon.txn.participant.WouldBlockException;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Version;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A shard's state as one participant reads it. In runs with slow disks, reads in the turn miss the
/// cache at random or always, pages are tiny, and the leader indexes few intents of each
/// transaction.
final class TxnDisk implements ShardState {
  private static final double[] MISS_RATES = {0, 0.05, 0.3, 1};

  private final Scheduler scheduler;
  private final TxnSimulationContext context;
  private final NodeProcess node;
  private final TxnState state;
  private final PageLimits limits;
  private final double missRate;
  private boolean inTurn = true;

  // Both refer to `state`, except under a mutation.
  private TxnState versions;
  private TxnState intents;
  private @Nullable TxnState previous;
  private long lastProposal;

  TxnDisk(Scheduler scheduler, TxnSimulationContext context, NodeProcess node, TxnState state) {
    this.scheduler = scheduler;
    this.context = context;
    this.node = node;
    this.state = state;
    this.versions = state;
    this.intents = state;
    var random = scheduler.random();
    this.missRate = context.slowDisks() ? MISS_RATES[random.nextInt(MISS_RATES.length)] : 0;
    PageLimits usual = PageLimits.DEFAULT;
    int entryKeys = context.entryKeysMax();
    // A full prepare makes several batches, and an entry resolves several.
    int batchKeys = Math.min(usual.batchKeys(), entryKeys - 1);
    this.limits =
        context.slowDisks()
            ? new PageLimits(
                random.nextInt(1, 4), random.nextInt(1, 3), random.nextInt(3), batchKeys, entryKeys)
            : new PageLimits(
                usual.inlineKeys(), usual.pageKeys(), usual.indexedKeys(), batchKeys, entryKeys);
  }

  /// Runs a read after a delay, and reports its completion after another delay.
  ///
  /// @param slow whether the read takes long enough for other transactions to interleave
  void run(AsyncRead read, boolean slow, Runnable done) {
    boolean torn = context.hasMutation(TxnMutation.READ_WITHOUT_SNAPSHOT);
    boolean staleVersions = context.hasMutation(TxnMutation.STALE_PREFETCH);
    boolean staleIntents = context.hasMutation(TxnMutation.STALE_INTENT_PAGE);
    TxnState asked = torn || staleVersions || staleIntents ? copy() : state;
    TxnState earlier = torn || previous == null ? asked : previous;
    previous = asked;
    pause(() -> {
      inTurn = false;
      versions = torn || staleVersions ? earlier : state;
      intents = staleIntents ? earlier : state;
      read.run(this);
      inTurn = true;
      versions = state;
      intents = state;
      pauseUntil(slow ? scheduler.now() + scheduler.between(20, 50) : 0, () -> pause(done));
    });
  }

  private void pause(Runnable then) {
    pauseUntil(scheduler.now() + (scheduler.chance(0.3) ? 1 + context.commitDelay() / 4 : 0), then);
  }

  private void pauseUntil(long nanos, Runnable then) {
    if (scheduler.now() < nanos) {
      node.soon(() -> pauseUntil(nanos, then));
    } else {
      node.later(then);
    }
  }

  private TxnState copy() {
    TxnState copy = new TxnState(context, state.owned());
    copy.take(state.whole());
    return copy;
  }

  /// Returns the input with which a mutation releases a step's reservation immediately, or null.
  /// Reservations are numbered like proposals, and an unknown number is ignored.
  @Nullable Input reservationLost(List<Effect> effects) {
    boolean reads = false;
    for (Effect effect : effects) {
      reads |= effect instanceof Effect.Read;
      if (effect instanceof Effect.Propose propose) {
        lastProposal = propose.proposal();
      }
    }
    return reads && context.hasMutation(TxnMutation.VALIDATION_WITHOUT_RESERVATION)
        ? new Input.ProposalCompleted(lastProposal + 1, false)
        : null;
  }

  private TxnState cached(TxnState source) {
    if (inTurn && missRate > 0 && scheduler.chance(missRate)) {
      throw new WouldBlockException();
    }
    return source;
  }

  @Override
  public <T> T blocking(Supplier<T> reads) {
    throw new InvariantViolation("a turn waits for the disk, although its call was prefetched");
  }

  /// The last key is in a table of its own.
  @Override
  public boolean inOneTable(Key one, Key other) {
    return !List.of(one, other).contains(TxnSimulationContext.KEYS.getLast());
  }

  @Override
  public PageLimits limits() {
    return limits;
  }

  @Override
  public Changes changed(Span span, long after, long upTo, int keysMax) {
    Changes page = cached(versions).changed(span, after, upTo, keysMax);
    return context.hasMutation(TxnMutation.VALIDATION_OF_FIRST_PAGE)
        ? new Changes(page.found(), null)
        : page;
  }

  @Override
  public Stream<Intent> intents(Span span, boolean reverse) {
    boolean indexing = span.end() == null;
    return indexing && context.hasMutation(TxnMutation.EARLIER_INTENTS_NOT_INDEXED)
        ? Stream.empty()
        : cached(intents).intents(span, reverse);
  }

  @Override
  public Version at(Key key, long readAt) {
    return cached(versions).at(key, readAt);
  }

  @Override
  public Version newest(Key key) {
    return cached(versions).newest(key);
  }

  @Override
  public long lastWriteAfter(Key key, long after) {
    return cached(versions).lastWriteAfter(key, after);
  }

  @Override
  public long firstDeletionAfter(Key key, long after) {
    return cached(versions).firstDeletionAfter(key, after);
  }

  @Override
  public Page scan(Span span, long readAt, int limit, boolean reverse) {
    return cached(versions).scan(span, readAt, limit, reverse);
  }

  @Override
  public @Nullable Intent intent(Key key) {
    return cached(state).intent(key);
  }

  @Override
  public @Nullable TxnOutcome record(TxnRef txn) {
    return cached(state).record(txn);
  }

  @Override
  public @Nullable RequestOutcome outcome(RequestId request) {
    return cached(state).outcome(request);
  }

  @Override
  public @Nullable TxnOutcome resolved(TxnId txn, Key key) {
    return cached(state).resolved(txn, key);
  }

  @Override
  public List<BatchHeader> batches() {
    return context.hasMutation(TxnMutation.NEW_LEADER_MISSES_BATCHES) ? List.of() : state.batches();
  }

  @Override
  public @Nullable TxnOutcome ended(TxnId txn) {
    return cached(state).ended(txn);
  }

  @Override
  public long deduplicationHorizonMillis() {
    return state.deduplicationHorizonMillis();
  }
}
