package io.halcyon.node.replica.ownership;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.node.replica.command.OwnershipChange;
import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.node.replica.state.EvaluationExecutors;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.LogHandle;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.state.ShardExecutor;
import io.halcyon.node.replica.txn.ParticipantHost;
import io.halcyon.node.replica.write.EntryProposer;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.txn.lock.LockHandover;
import io.halcyon.txn.lock.LockPages;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.lock.SavedLock;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs {@link LockHandover}s for a replica: before a planned leader change, after an election that
/// finds saved locks, and when the shard's ownership changes. Nothing else is evaluated meanwhile.
///
/// The pages of locks are records of the shard's metadata, so they survive restarts and reach a
/// replica that catches up by snapshot.
///
/// Owned by the shard's executor, unless a method states otherwise.
public final class LockHandoverDriver {
  private static final byte[] FIRST_PAGE = pageName(0);
  private static final int PAGE_BYTES = 256 << 10;

  /// The locks of moving tokens travel in one message and one entry.
  private static final int MOVING_BYTES_MAX = 2 << 20;

  private static final long RETRY_NANOS = 10_000_000;

  private final ReplicaRole role;
  private final ReplicaData data;
  private final LogHandle logHandle;
  private final HlcClock clock;

  private final ShardExecutor executor;
  private final EntryProposer entries;
  private final CurrentParticipant participant;
  private final EvaluationExecutors executors;
  // The changes that are evaluated while all locks are saved.
  private final OwnershipChanges suspendedChanges;
  private final AtomicInteger suspensions = new AtomicInteger();
  private final Queue<CompletableFuture<Void>> awaitingSave = new ConcurrentLinkedQueue<>();
  private volatile boolean hasSavedLocks;
  private @Nullable LeaderState term;
  private @Nullable LockHandover running;
  private @Nullable InFlightEntry proposed;

  public LockHandoverDriver(
      ReplicaRole role,
      ReplicaData data,
      LogHandle logHandle,
      HlcClock clock,
      ShardExecutor executor,
      EntryProposer entries,
      CurrentParticipant participant,
      EvaluationExecutors executors,
      OwnershipChanges suspendedChanges) {
    this.role = role;
    this.data = data;
    this.logHandle = logHandle;
    this.clock = clock;

    this.executor = executor;
    this.entries = entries;
    this.participant = participant;
    this.executors = executors;
    this.suspendedChanges = suspendedChanges;
  }

  private static byte[] pageName(int page) {
    return ("locks/" + page).getBytes(StandardCharsets.UTF_8);
  }

  /// Returns whether the shard saves its locks. The system shard takes no part in transactions.
  /// Callable from any thread.
  public boolean isEnabled() {
    return !role.isSystem();
  }

  /// Saves the locks, then transfers leadership. Resumes serving if that fails. Callable from any
  /// thread.
  public CompletableFuture<Void> transfer(NodeId target) {
    ReplicatedLog log = logHandle.get();
    if (!isEnabled() || role.leader() == null) {
      return log.transferLeadership(target);
    }
    return whileSuspended(() -> log.transferLeadership(target));
  }

  /// Commits an ownership change in an entry at which all of the shard's locks are saved in the
  /// store. Callable from any thread.
  ///
  /// @return whether the change was allowed and committed
  CompletableFuture<Boolean> changeOwnershipWithSavedLocks(OwnershipChange change) {
    return whileSuspended(() -> suspendedChanges.submit(change));
  }

  /// Fails the ownership changes that wait for the locks to be saved.
  public void failAll(Failure failure) {
    suspendedChanges.failAll(failure);
  }

  /// Saves the locks, runs `action`, and resumes serving when it has completed. Callable from any
  /// thread.
  private <T> CompletableFuture<T> whileSuspended(Supplier<CompletableFuture<T>> action) {
    return suspend()
        .thenComposeAsync(_ -> action.get(), executors.pool())
        .whenComplete((_, _) -> {
          suspensions.decrementAndGet();
          executor.schedule();
        });
  }

  /// Stops evaluating, in this term and later ones. Callable from any thread.
  ///
  /// @return a future that completes when the locks are saved or the replica is not the leader
  public CompletableFuture<Void> suspend() {
    var saved = new CompletableFuture<Void>();
    suspensions.incrementAndGet();
    awaitingSave.add(saved);
    executor.schedule();
    return saved;
  }

  /// Handles an applied metadata record. Called by the apply thread.
  public void onMetadataApplied(byte[] name, int valueBytes) {
    if (Arrays.equals(name, FIRST_PAGE)) {
      hasSavedLocks = valueBytes > 0;
    }
  }

  /// Reloads the state from a store that was opened or replaced. Called by the apply thread.
  public void onStoreRestored(ShardStore store) {
    hasSavedLocks = store.meta(FIRST_PAGE) != null;
  }

  /// Switches to the current term, discarding the handover of a term that has ended.
  public void switchTerm(@Nullable LeaderState leader) {
    if (leader != term) {
      term = leader;
      running = null;
      proposed = null;
    }
    if (leader == null) {
      reportSaved();
    }
  }

  /// Returns whether {@link #step} must run before any evaluation.
  public boolean isPending() {
    ParticipantHost host = participant.host();
    return running != null
        || hasSavedLocks
        || suspensions.get() > 0
        || (host == null ? isDeposed() : !host.isCurrent(term));
  }

  /// Returns whether a successor may have taken the saved locks (rule H4). Call this after checking
  /// for pages: the successor's first entry is applied before it removes them.
  private boolean isDeposed() {
    return term != null && data.store().appliedTerm() > term.term && isEnabled();
  }

  /// Executes one step, and returns whether to continue. The term's first entry must be applied,
  /// and no entry may be in flight.
  public boolean step(LeaderState leader) {
    LockHandover handover = running;
    if (handover == null) {
      handover =
          new LockHandover(
              participant.stopForHandover(),
              page -> data.store().meta(pageName(page)),
              Randomness::identity,
              PAGE_BYTES);
      running = handover;
    }
    InFlightEntry last = proposed;
    proposed = null;
    if (last != null && !(last.outcome instanceof ReplicatedLog.Outcome.Applied)) {
      executors.scheduler().schedule(executor::schedule, RETRY_NANOS);
      return false;
    }
    if (last != null) {
      handover.applied();
    }
    switch (handover.next(suspensions.get() > 0, key -> data.owns(key.bytes()), millis())) {
      case LockHandover.Write write -> propose(leader, write);
      case LockHandover.Continue _ -> {}
      case LockHandover.Suspended _ -> {
        reportSaved();
        var _ = suspendedChanges.proposeNext(leader);
        return false;
      }
      case LockHandover.Serve(LockTable locks) -> {
        if (isDeposed()) {
          return false;
        }
        running = null;
        participant.start(leader, locks);
      }
    }
    return true;
  }

  private void propose(LeaderState leader, LockHandover.Write write) {
    InFlightEntry entry = entries.beginEntry(leader);
    proposed = entry;
    EntryWriter writer = entries.beginEffects(leader);
    switch (write) {
      case LockHandover.Save save -> writer.meta(pageName(save.page()), save.locks().bytes());
      case LockHandover.Remove(int pages) -> {
        for (int page = 0; page < pages; page++) {
          writer.meta(pageName(page), new byte[0]);
        }
      }
    }
    entries.propose(leader, entry, participant);
  }

  private void reportSaved() {
    CompletableFuture<Void> saved;
    while ((saved = awaitingSave.poll()) != null) {
      saved.complete(null);
    }
  }

  /// Returns a page with the locks of the keys that the shard gives up in the ownership change
  /// being evaluated; empty if there are none. Locks that do not fit are lost, those of the largest
  /// owners first.
  ByteString exportLocks(Ownership next) {
    ParticipantHost host = participant.host();
    if (host == null || !isEnabled()) {
      return ByteString.EMPTY;
    }
    Iterator<SavedLock> locks =
        host.locks().save(key -> data.owns(key.bytes()) && !next.owns(key.bytes()), millis());
    return locks.hasNext()
        ? ByteString.copyFrom(LockPages.encode(locks, MOVING_BYTES_MAX))
        : ByteString.EMPTY;
  }

  /// Stores the page that {@link #exportLocks} returned at the source shard, in the entry that
  /// takes ownership of its keys.
  static void importLocks(ByteString page, EntryWriter entry) {
    if (!page.isEmpty()) {
      entry.meta(FIRST_PAGE, page.toByteArray());
    }
  }

  private long millis() {
    return clock.physical().monotonicNanos() / 1_000_000;
  }
}
