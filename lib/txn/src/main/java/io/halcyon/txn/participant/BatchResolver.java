package io.halcyon.txn.participant;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.BatchHeader;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Resolves all intents of attempts with batched prepares, in the background and a few batches at a
/// time. It starts on a `ResolveAll`, or when any other source reveals the outcome of an attempt
/// with batches. Its progress belongs to no call, so no timeout resets it.
///
/// - The first proposal stores the marker that stops late prepares, and no other precedes it.
/// - Reads never wait for a resolution. They merge the batches on a snapshot.
/// - While the shard has readers, a resolution rests after each entry for as long as that took.
/// - A call that locks keys waits while a batch around one of them is being resolved, so it reads a
///   state that does not change. A batch that holds one of its keys is resolved next.
final class BatchResolver {
  /// The most batches that one entry resolves. Routers that lack CPU send small ones.
  private static final int ENTRY_BATCHES_MAX = 6;

  /// The most bytes of batches that one entry resolves, unless it has one.
  private static final long ENTRY_BYTES_MAX = 1 << 20;

  /// One entry of an attempt is in flight, and a second one only for batches that calls wait for.
  private static final int ENTRIES_MAX = 2;

  /// The shard counts as having readers for this long after a read.
  private static final long READERS_MILLIS = 1_000;

  private static final long REST_MILLIS_MAX = 250;

  private static final class Resolution {
    private final TxnRef txn;
    private final TxnOutcome outcome;
    private final List<Call> waiters = new ArrayList<>(1);
    private final List<BatchHeader> inFlight = new ArrayList<>();
    // The first keys of the batches that calls wait for.
    private final SequencedSet<Key> urgent = new LinkedHashSet<>();
    private int entriesInFlight;
    // Until then, only urgent batches are resolved.
    private long restsUntilMillis = Long.MIN_VALUE;
    private boolean marked;
    // Whether the marker, or a page of unbatched intents, is in progress.
    private boolean busy;
    // Whether the last proposal made no progress.
    private boolean stalled;

    Resolution(TxnRef txn, TxnOutcome outcome) {
      this.txn = txn;
      this.outcome = outcome;
    }
  }

  private final ParticipantContext context;
  private final IntentIndex index;
  private final Resolver resolver;
  private final Prefetched.Registry prefetches;
  private final UnlockListener unlockListener;
  private final BiConsumer<ParticipantStep, List<Span>> spanListener;
  private final Map<TxnId, Resolution> resolutions = new LinkedHashMap<>();
  private long readersUntilMillis = Long.MIN_VALUE;

  /// @param spanListener is told the spans of the batches that an entry has resolved
  BatchResolver(
      ParticipantContext context,
      Resolver resolver,
      Prefetched.Registry prefetches,
      UnlockListener unlockListener,
      BiConsumer<ParticipantStep, List<Span>> spanListener) {
    this.context = context;
    this.index = context.intents();
    this.resolver = resolver;
    this.prefetches = prefetches;
    this.unlockListener = unlockListener;
    this.spanListener = spanListener;
  }

  WaitReason resolveAll(ParticipantStep step, Call call, Request.ResolveAll all) {
    var _ = index.decided(all.txn().id(), all.outcome());
    start(all.txn(), all.outcome()).waiters.add(call);
    // Its intents protect the keys. The resolution may wait for an attempt that needs these locks.
    unlockListener.onUnlocked(step, context.locks().release(all.txn().id()));
    return ParticipantStep.SETTLED;
  }

  private Resolution start(TxnRef txn, TxnOutcome outcome) {
    return resolutions.computeIfAbsent(txn.id(), _ -> new Resolution(txn, outcome));
  }

  private void startDecided() {
    index.resolving().forEach(entry -> start(entry.txn, Objects.requireNonNull(entry.outcome)));
  }

  /// Returns the outcome of an attempt that has ended on this shard, or null.
  @Nullable TxnOutcome outcome(TxnId txn) {
    startDecided();
    Resolution resolution = resolutions.get(txn);
    return resolution == null ? context.state().ended(txn) : resolution.outcome;
  }

  /// Returns the wait of a request whose keys are in or near batches of ended attempts.
  WaitReason clearFor(Request request) {
    startDecided();
    if (resolutions.isEmpty()) {
      return ParticipantStep.SETTLED;
    }
    Key awaited = null;
    for (Key key : RequestKeys.keysOf(request)) {
      for (Resolution resolution : resolutions.values()) {
        awaited = expedite(resolution, key) ? key : awaited;
      }
    }
    return awaited == null ? ParticipantStep.SETTLED : new WaitReason.ForKey(awaited);
  }

  /// Makes the attempt's batch that holds a key urgent. Returns whether a call must wait.
  private boolean expedite(Resolution resolution, Key key) {
    IntentIndex.Entry entry = index.entryOf(resolution.txn.id());
    List<BatchHeader> around = entry == null ? List.of() : entry.spans.containing(key);
    if (around.isEmpty()) {
      return false;
    }
    if (Lists.any(around, resolution.inFlight::contains)) {
      return true;
    }
    Intent intent = context.state().intent(key);
    if (intent == null
        || intent.batch() == null
        || !intent.txn().id().equals(resolution.txn.id())) {
      return false;
    }
    resolution.urgent.add(intent.batch());
    return true;
  }

  /// Records that a read has arrived.
  void onRead(long nowMillis) {
    readersUntilMillis = nowMillis + READERS_MILLIS;
  }

  /// Returns whether a resolution continues only when time has passed.
  boolean isResting() {
    return Lists.any(resolutions.values(), each -> each.restsUntilMillis != Long.MIN_VALUE);
  }

  /// Allows a retry after a proposal made no progress.
  void wake() {
    resolutions.values().forEach(resolution -> resolution.stalled = false);
  }

  /// Answers the calls that have waited since before `beforeMillis`, so that none times out.
  void reportProgress(ParticipantStep step, long beforeMillis) {
    for (Resolution resolution : resolutions.values()) {
      List<Call> due = Lists.filter(resolution.waiters, call -> call.sinceMillis < beforeMillis);
      resolution.waiters.removeAll(due);
      due.forEach(call -> step.reply(call, new Response.Resolving(), 0));
    }
  }

  /// Makes the next proposals, and finishes the resolutions that have nothing left.
  void advance(ParticipantStep step) {
    startDecided();
    if (!resolutions.isEmpty()) {
      List.copyOf(resolutions.values()).forEach(resolution -> advance(step, resolution));
    }
  }

  private void advance(ParticipantStep step, Resolution resolution) {
    IntentIndex.Entry entry = index.entryOf(resolution.txn.id());
    if (step.millis() >= resolution.restsUntilMillis) {
      resolution.restsUntilMillis = Long.MIN_VALUE;
    }
    if (resolution.busy || resolution.stalled || (entry != null && entry.preparing > 0)) {
      return;
    }
    resolution.marked =
        resolution.marked
            || context.isTooOld(resolution.txn)
            || resolver.isKnownEnded(resolution.txn.id());
    if (!resolution.marked) {
      propose(step, resolution, entry == null ? List.of() : next(resolution, entry));
    } else if (entry == null) {
      if (index.isComplete()) {
        finish(step, resolution);
      }
    } else if (entry.batches.isEmpty()) {
      resolveUnbatched(step, resolution, entry);
    } else {
      List<BatchHeader> batches = next(resolution, entry);
      while (!batches.isEmpty()) {
        propose(step, resolution, batches);
        batches = next(resolution, entry);
      }
    }
  }

  /// Returns the batches of the next entry; none if it is not due.
  private List<BatchHeader> next(Resolution resolution, IntentIndex.Entry entry) {
    if (resolution.entriesInFlight >= ENTRIES_MAX) {
      return List.of();
    }
    resolution.urgent.removeIf(first ->
        !entry.batches.containsKey(first)
            || resolution.inFlight.contains(entry.batches.get(first)));
    if (!resolution.urgent.isEmpty()) {
      return fitting(
          Lists.map(
              List.copyOf(resolution.urgent),
              first -> Objects.requireNonNull(entry.batches.get(first))));
    }
    return resolution.entriesInFlight > 0 || resolution.restsUntilMillis != Long.MIN_VALUE
        ? List.of()
        : fitting(entry.batches.values());
  }

  /// Returns the leading batches that fit in one entry; at least one if there is any.
  private List<BatchHeader> fitting(Collection<BatchHeader> batches) {
    List<BatchHeader> taken = new ArrayList<>();
    long keys = 0;
    long bytes = 0;
    for (BatchHeader batch : batches) {
      keys += batch.count();
      bytes += batch.bytes();
      boolean exceeds = keys > context.state().limits().entryKeys() || bytes > ENTRY_BYTES_MAX;
      if (taken.size() == ENTRY_BATCHES_MAX || (exceeds && !taken.isEmpty())) {
        break;
      }
      taken.add(batch);
    }
    return taken;
  }

  /// Proposes the marker unless it is stored, and the resolution of some batches.
  private void propose(ParticipantStep step, Resolution resolution, List<BatchHeader> batches) {
    List<Change> changes = new ArrayList<>();
    boolean marks = !resolution.marked;
    if (marks) {
      changes.add(new Change.RememberEnded(resolution.txn.id(), resolution.outcome));
      resolution.busy = true;
    }
    for (BatchHeader batch : batches) {
      boolean inherited = Objects.requireNonNull(index.entryOf(resolution.txn.id())).inherited;
      changes.add(new Change.ResolveBatch(batch, resolution.outcome, inherited));
      resolution.inFlight.add(batch);
    }
    resolution.entriesInFlight++;
    long proposedMillis = step.millis();
    long at = resolution.outcome instanceof TxnOutcome.Committed committed ? committed.at() : 0;
    context
        .inFlight()
        .propose(
            step,
            changes,
            List.of(),
            at,
            null,
            (then, applied) -> {
              resolution.entriesInFlight--;
              resolution.stalled = !applied;
              if (marks) {
                resolution.busy = false;
                resolution.marked = applied;
                prefetches.invalidateDecision(resolution.txn.id().request());
              }
              if (!batches.isEmpty()) {
                restIfRead(resolution, proposedMillis, then.millis());
                onBatchesCompleted(then, resolution, batches, applied);
              }
            });
  }

  private void restIfRead(Resolution resolution, long proposedMillis, long nowMillis) {
    if (nowMillis < readersUntilMillis) {
      long until = nowMillis + Math.min(nowMillis - proposedMillis, REST_MILLIS_MAX);
      resolution.restsUntilMillis = Math.max(resolution.restsUntilMillis, until);
    }
  }

  private void onBatchesCompleted(
      ParticipantStep step, Resolution resolution, List<BatchHeader> batches, boolean applied) {
    // The listeners evaluate calls, for which the index must agree with the store.
    for (BatchHeader batch : batches) {
      resolution.inFlight.remove(batch);
      if (applied) {
        index.removedBatch(batch);
      }
    }
    // Each time, because a waiter may have acquired a lock on the attempt's behalf.
    Set<Key> released = context.locks().release(resolution.txn.id());
    spanListener.accept(step, Lists.map(batches, BatchHeader::span));
    unlockListener.onUnlocked(step, released);
  }

  /// Resolves a page of the intents that were prepared while the shard avoided batches.
  private void resolveUnbatched(
      ParticipantStep step, Resolution resolution, IntentIndex.Entry entry) {
    int pageKeys = context.state().limits().pageKeys();
    List<Key> keys = entry.keys.stream().limit(pageKeys).toList();
    resolution.busy = true;
    AsyncRead.start(
        step,
        state ->
            IntentPage.read(keys.stream().map(state::intent).filter(Objects::nonNull), pageKeys),
        (later, page) -> {
          // Other calls may be resolving some of them, or have done so.
          List<Intent> free =
              Lists.filter(
                  page.intents(),
                  intent ->
                      intent.txn().id().equals(resolution.txn.id())
                          && entry.keys.contains(intent.key())
                          && !context.inFlight().isBusy(intent.key()));
          InFlightProposals.CompletionCallback done =
              (_, applied) -> {
                resolution.busy = false;
                resolution.stalled = !applied;
              };
          if (free.isEmpty()) {
            done.onCompleted(later, false);
          } else {
            resolver.resolvePage(later, resolution.txn, resolution.outcome, free, done);
          }
        });
  }

  private void finish(ParticipantStep step, Resolution resolution) {
    resolutions.remove(resolution.txn.id());
    Set<Key> released = context.locks().release(resolution.txn.id());
    resolution.waiters.forEach(call -> step.reply(call, new Response.Done(), 0));
    unlockListener.onUnlocked(step, released);
  }
}
