package io.halcyon.node.replica.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.write.RecordsCheck;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.transaction.ChangeWriter;
import io.halcyon.txn.participant.Effect;
import io.halcyon.txn.record.Change;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Holds the participant's proposals, and the keyless writes that share their entries, until they
/// are proposed. It decides what goes into the next entry.
///
/// Owned by the shard's executor.
public final class ProposalQueue {
  private static final int LARGE_CHANGES = 512;
  private static final long FORGET_DELAY_NANOS = 200_000_000L;
  private static final long RESOLVE_DELAY_NANOS = 5_000_000L;

  private final ReplicaData data;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final int entryBytesMax;
  private final KeylessWriteQueue keylessWrites;
  private final StagedLoads loads;
  private final ChangeWriter changes;
  private final Deque<Effect.Propose> ready = new ArrayDeque<>();
  // Proposals that no caller waits for. They share an entry with other proposals, or are proposed
  // after a delay.
  private final Deque<Effect.Propose> deferrable = new ArrayDeque<>();
  // Large proposals. An entry takes only one, so that small proposals do not queue behind them all.
  private final Deque<Effect.Propose> large = new ArrayDeque<>();
  // The callers of the ready and large proposals, beyond one for each.
  private int furtherCallers;

  private boolean tookLarge;
  private long deferrableDeadlineNanos;

  public ProposalQueue(
      ReplicaData data,
      HlcClock clock,
      FloorKeeper floor,
      RecordsCheck recordsCheck,
      StagedLoads loads,
      int entryBytesMax) {
    this.data = data;
    this.clock = clock;
    this.floor = floor;
    this.entryBytesMax = entryBytesMax;
    this.keylessWrites = new KeylessWriteQueue(recordsCheck, entryBytesMax);
    this.loads = loads;
    this.changes = new ChangeWriter(StoredKey::token, () -> data.ownership().tokens());
  }

  /// See {@link StagedLoads#register}.
  void registerLoad(long number, ParticipantCall call) {
    var _ = loads.register(number, call);
  }

  void unregisterLoad(long number) {
    loads.unregister(number);
  }

  void addKeyless(PendingWrite write) {
    keylessWrites.add(write);
  }

  void add(Effect.Propose propose) {
    if (loads.tryStage(propose)) {
      return;
    }
    furtherCallers += callers(propose) - 1;
    if (isLarge(propose)) {
      large.add(propose);
      return;
    }
    long delayNanos = maxDelayNanos(propose.changes());
    if (delayNanos == 0) {
      ready.add(propose);
      return;
    }
    long until = clock.physical().monotonicNanos() + delayNanos;
    deferrableDeadlineNanos =
        deferrable.isEmpty() ? until : Math.min(deferrableDeadlineNanos, until);
    deferrable.add(propose);
  }

  /// Without enough CPU, fewer changes take as long, and routers send smaller chunks.
  private boolean isLarge(Effect.Propose propose) {
    int count = 0;
    for (Change change : propose.changes()) {
      count +=
          switch (change) {
            case Change.PutBatch put -> put.batch().writes().size();
            case Change.ResolveBatch resolve -> resolve.batch().count();
            default -> 1;
          };
    }
    count /= callers(propose);
    return count >= LARGE_CHANGES || (count >= LARGE_CHANGES / 4 && clock.physical().lacksCpu());
  }

  /// Returns the number of requests in a proposal. Only single operations share one.
  private static int callers(Effect.Propose propose) {
    int count = 0;
    for (Change change : propose.changes()) {
      count += change instanceof Change.RememberRequest ? 1 : 0;
    }
    return Math.max(1, count);
  }

  /// Returns the size of the batches that replicas read in order to apply a proposal.
  private static long resolvedBytes(Effect.Propose propose) {
    long bytes = 0;
    for (Change change : propose.changes()) {
      bytes += change instanceof Change.ResolveBatch resolve ? resolve.batch().bytes() : 0;
    }
    return bytes;
  }

  /// Returns how long changes may wait to share an entry with others. Only cleanup waits, because
  /// its transaction has already had its response.
  private static long maxDelayNanos(List<Change> changes) {
    long delayNanos = FORGET_DELAY_NANOS;
    for (Change change : changes) {
      long changeDelayNanos =
          switch (change) {
            case Change.RemoveRecord _ -> FORGET_DELAY_NANOS;
            case Change.RemoveIntent _, Change.RememberResolved _, Change.PutVersion _ ->
                RESOLVE_DELAY_NANOS;
            case Change.PutIntent _,
                Change.PutBatch _,
                Change.ResolveBatch _,
                Change.RememberEnded _,
                Change.PutRecord _,
                Change.RememberRequest _,
                Change.ForgetBefore _,
                Change.Load _ ->
                0;
          };
      delayNanos = Math.min(delayNanos, changeDelayNanos);
    }
    return delayNanos;
  }

  boolean hasKeyless() {
    return !keylessWrites.isEmpty();
  }

  boolean hasDeferrable() {
    return !deferrable.isEmpty();
  }

  /// Returns the time until the deferrable proposals are due. There must be some.
  long deferrableNanosLeft() {
    return deferrableDeadlineNanos - clock.physical().monotonicNanos();
  }

  /// Returns the number of callers that wait for a proposal.
  int readyCount() {
    return ready.size() + large.size() + furtherCallers + loads.readyCount();
  }

  /// Returns whether the next entry is large enough without waiting for more.
  boolean hasLargeProposal() {
    return !large.isEmpty() || loads.readyCount() > 0;
  }

  /// Moves ready proposals into an entry until it is full.
  void fillEntry(EntryWriter writer, InFlightEntry entry) {
    long latest = 0;
    Effect.Propose load = loads.begin(writer, large::add);
    if (load != null) {
      entry.awaitedCount++;
      latest = write(load, writer, entry);
    }
    keylessWrites.fill(writer, entry, readyCount() > 0 || !deferrable.isEmpty());
    // Small proposals that have waited for one large entry are not made to share the next.
    tookLarge =
        !large.isEmpty() && (ready.isEmpty() || !tookLarge) && !Lists.any(ready, this::isLarge);
    if (tookLarge) {
      ready.add(large.remove());
    }
    long resolvedBytes = 0;
    while (!(ready.isEmpty() && deferrable.isEmpty())
        && (writer.count() == 0 || writer.bytes() + resolvedBytes < entryBytesMax)) {
      boolean awaited = !ready.isEmpty();
      Effect.Propose propose = awaited ? ready.remove() : deferrable.remove();
      int callers = callers(propose);
      furtherCallers -= callers - 1;
      entry.awaitedCount += awaited ? callers : 0;
      resolvedBytes += resolvedBytes(propose);
      latest = Math.max(latest, write(propose, writer, entry));
    }
    if (!entry.proposals.isEmpty() && data.store().forgottenBeforeMillis() == 0) {
      // Without a deduplication horizon each replica drops outcomes by its own clock, and a long
      // transaction could miss that its request has committed.
      writer.forgetBefore(1);
    }
    if (latest > 0) {
      floor.onTimestampAssigned(data.shard(), latest);
    }
  }

  /// Writes a proposal into the entry, and returns its greatest timestamp.
  private long write(Effect.Propose propose, EntryWriter writer, InFlightEntry entry) {
    changes.write(propose.changes(), writer);
    entry.proposals.add(propose.proposal());
    return propose.latest();
  }

  /// Fails the keyless writes and discards the proposals.
  void failAll(Failure failure) {
    keylessWrites.failAll(failure);
    furtherCallers = 0;
    ready.clear();
    large.clear();
    deferrable.clear();
  }
}
