package io.halcyon.txn.participant;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Resolves unbatched intents: turns them into versions or removes them. Resolution is idempotent.
final class Resolver {
  private static final long PART_BYTES = 1 << 20;

  private final ParticipantContext context;
  private final UnlockListener unlockListener;

  Resolver(ParticipantContext context, UnlockListener unlockListener) {
    this.context = context;
    this.unlockListener = unlockListener;
  }

  /// The caller has waited until no batch of the attempt holds one of the keys.
  WaitReason resolve(ParticipantStep step, Call call, Request.Resolve resolve) {

    for (Key key : resolve.keys()) {
      if (context.inFlight().isBusy(key)) {
        return new WaitReason.ForKey(key);
      }
    }
    List<Part> parts = parts(resolve);
    if (parts.isEmpty()) {
      Set<Key> released = releaseLocksIfEnded(resolve);
      step.reply(call, new Response.Done(), 0);
      unlockListener.onUnlocked(step, released);
      return ParticipantStep.SETTLED;
    }

    int[] open = {parts.size()};
    for (Part part : parts) {
      propose(
          step,
          resolve,
          part,
          (then, applied) -> {
            if (!applied) {
              // A retry finds the other parts already resolved.
              then.drop(call);
              return;
            }
            open[0]--;
            if (open[0] == 0) {
              Set<Key> released = releaseLocksIfEnded(resolve);
              then.reply(call, new Response.Done(), 0);
              unlockListener.onUnlocked(then, released);
            }
          });
    }
    if (resolve.over() && resolve.outcome() instanceof TxnOutcome.Committed) {
      releaseLocksEarly(step, resolve, parts);
    }
    return ParticipantStep.SETTLED;
  }

  /// Releases a committed transaction's locks before its versions are applied. The next holder
  /// reads the in-flight versions meanwhile, and only its own write waits
  /// (docs/internals/two-phase-commit.md#locks).
  private void releaseLocksEarly(ParticipantStep step, Request.Resolve resolve, List<Part> parts) {
    for (Part part : parts) {
      for (Change change : part.changes()) {
        // Only the store can decide whether a value has expired.
        if (change instanceof Change.PutVersion(Key key, long at, Value value)
            && (value == null || value.expiresAtMillis() == 0)) {
          context.inFlight().markResolving(key, new Version(at, value));
        }
      }
    }
    unlockListener.onUnlocked(step, releaseLocksIfEnded(resolve));
  }

  /// The keys and changes of one proposal.
  private record Part(List<Key> keys, List<Change> changes) {}

  /// Splits the resolution into proposals, because the values of many keys may exceed the size of
  /// an entry.
  private List<Part> parts(Request.Resolve resolve) {
    List<Part> parts = new ArrayList<>();
    List<Key> keys = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    long bytes = 0;
    for (Key key : resolve.keys()) {
      int before = changes.size();
      changes(changes, resolve, key, context.state().intent(key));
      keys.add(key);
      bytes += bytes(changes.subList(before, changes.size()));
      if (bytes >= PART_BYTES) {
        parts.add(new Part(keys, changes));
        keys = new ArrayList<>();
        changes = new ArrayList<>();
        bytes = 0;
      }
    }
    if (!changes.isEmpty()) {
      parts.add(new Part(keys, changes));
    }
    return parts;
  }

  private static long bytes(List<Change> changes) {
    long bytes = 0;
    for (Change change : changes) {
      if (change instanceof Change.PutVersion(Key key, _, Value value)) {
        bytes += key.bytes().length + (value == null ? 0L : value.bytes().length);
      }
    }
    return bytes;
  }

  private void propose(
      ParticipantStep step,
      Request.Resolve resolve,
      Part part,
      InFlightProposals.CompletionCallback callback) {
    TxnId txn = resolve.txn().id();
    long at = resolve.outcome() instanceof TxnOutcome.Committed committed ? committed.at() : 0;
    List<Key> removed = new ArrayList<>();
    for (Change change : part.changes()) {
      if (change instanceof Change.RemoveIntent(Key key)) {
        removed.add(key);
      }
    }
    context
        .inFlight()
        .propose(
            step,
            part.changes(),
            part.keys(),
            at,
            null,
            (then, applied) -> {
              if (applied) {
                context.intents().removed(txn, removed);
              }
              callback.onCompleted(then, applied);
            });
    if (at > 0) {
      removed.forEach(key -> context.writers().wrote(key, at, resolve.txn()));
    }
  }

  /// Resolves stored intents of one transaction, whose keys have no changes in flight.
  void resolvePage(
      ParticipantStep step,
      TxnRef txn,
      TxnOutcome outcome,
      List<Intent> intents,
      InFlightProposals.CompletionCallback callback) {
    Request.Resolve resolve = new Request.Resolve(txn, List.of(), outcome, true);
    List<Change> changes = new ArrayList<>();
    intents.forEach(intent -> changes(changes, resolve, intent.key(), intent));
    propose(
        step,
        resolve,
        new Part(Lists.map(intents, Intent::key), changes),
        (then, applied) -> {
          callback.onCompleted(then, applied);
          unlockListener.onUnlocked(then, releaseLocksIfEnded(resolve));
        });
  }

  /// Resolves intents whose transaction record a read has found in this shard. Possibly no other
  /// request will ever resolve them.
  void resolveDecided(ParticipantStep step, TxnRef txn, TxnOutcome outcome, List<Key> keys) {
    boolean batched = context.intents().decided(txn.id(), outcome);
    List<Key> free = Lists.filter(keys, key -> !context.inFlight().isBusy(key));
    if (!free.isEmpty() && !batched) {
      step.followUp(
          new Input.RequestReceived(Call.INTERNAL, new Request.Resolve(txn, free, outcome, false)));
    }
  }

  /// Releases the attempt's locks if it no longer needs them. An aborted attempt needs none,
  /// regardless of the sender: one of its delayed requests may have acquired locks after it
  /// released them.
  private Set<Key> releaseLocksIfEnded(Request.Resolve resolve) {
    boolean needless = resolve.over() || resolve.outcome() instanceof TxnOutcome.Aborted;
    return needless ? context.locks().release(resolve.txn().id()) : Set.of();
  }

  /// Returns whether the marker of an attempt is stored, as far as that is known without the disk.
  /// Storing another marker is cheaper than such a read.
  boolean isKnownEnded(TxnId txn) {
    try {
      return context.state().stored().ended(txn) != null;
    } catch (WouldBlockException _) {
      return false;
    }
  }

  private void changes(
      List<Change> changes, Request.Resolve resolve, Key key, @Nullable Intent intent) {
    TxnId txn = resolve.txn().id();
    boolean found = intent != null && intent.txn().id().equals(txn);
    if (intent != null && found) {
      if (resolve.outcome() instanceof TxnOutcome.Committed committed) {
        changes.add(new Change.PutVersion(key, committed.at(), intent.value()));
      }
      changes.add(new Change.RemoveIntent(key));
    }
    boolean worthKnowing = !context.isTooOld(resolve.txn());
    if (worthKnowing
        && (found || (context.state().resolved(txn, key) == null && !isKnownEnded(txn)))) {
      // Also for keys without an intent, so that a prepare still in flight does not write one.
      changes.add(new Change.RememberResolved(txn, key, resolve.outcome()));
    }
  }
}
