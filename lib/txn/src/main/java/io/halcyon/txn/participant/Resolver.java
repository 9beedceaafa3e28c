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
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Resolves intents: turns them into versions or removes them. Resolution is idempotent.
final class Resolver {
  private static final long PART_BYTES = 1 << 20;

  private final Scene scene;
  private final Unlocked unlocked;

  Resolver(Scene scene, Unlocked unlocked) {
    this.scene = scene;
    this.unlocked = unlocked;
  }

  Wait resolve(Turn turn, Call call, Request.Resolve resolve) {
    scene.intents().decided(resolve.txn().id(), resolve.outcome());
    for (Key key : resolve.keys()) {
      if (scene.flights().busy(key)) {
        return new Wait.ForKey(key);
      }
    }
    List<Part> parts = parts(resolve);
    if (parts.isEmpty()) {
      Set<Key> released = over(resolve);
      turn.reply(call, new Response.Done(), 0);
      unlocked.unlocked(turn, released);
      return Turn.SETTLED;
    }

    int[] open = {parts.size()};
    for (Part part : parts) {
      propose(
          turn,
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
              Set<Key> released = over(resolve);
              then.reply(call, new Response.Done(), 0);
              unlocked.unlocked(then, released);
            }
          });
    }
    if (resolve.over() && resolve.outcome() instanceof TxnOutcome.Committed) {
      handOn(turn, resolve, parts);
    }
    return Turn.SETTLED;
  }

  /// Releases a committed transaction's locks before its versions are applied. The next holder
  /// reads the in-flight versions meanwhile, and only its own write waits
  /// (docs/internals/two-phase-commit.md#locks).
  private void handOn(Turn turn, Request.Resolve resolve, List<Part> parts) {
    for (Part part : parts) {
      for (Change change : part.changes()) {
        // Only the store can decide whether a value has expired.
        if (change instanceof Change.PutVersion(Key key, long at, Value value)
            && (value == null || value.expiresAtMillis() == 0)) {
          scene.flights().resolves(key, new Version(at, value));
        }
      }
    }
    unlocked.unlocked(turn, over(resolve));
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
      changes(changes, resolve, key, scene.state().intent(key));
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

  private void propose(Turn turn, Request.Resolve resolve, Part part, Flights.Landing landing) {
    TxnId txn = resolve.txn().id();
    long at = resolve.outcome() instanceof TxnOutcome.Committed committed ? committed.at() : 0;
    List<Key> removed = new ArrayList<>();
    for (Change change : part.changes()) {
      if (change instanceof Change.RemoveIntent(Key key)) {
        removed.add(key);
      }
    }
    scene
        .flights()
        .propose(
            turn,
            part.changes(),
            part.keys(),
            at,
            null,
            (then, applied) -> {
              if (applied) {
                scene.intents().removed(txn, removed);
              }
              landing.landed(then, applied);
            });
    if (scene.intents().isBulk(txn) && scene.intents().unscanned() == null) {
      // A bulk transaction always has a page in flight, so a scan would wait for all its pages.
      scene.flights().admitReads(part.keys());
    } else if (at > 0) {
      removed.forEach(key -> scene.writers().wrote(key, at, resolve.txn()));
    }
  }

  /// Resolves stored intents of one transaction, whose keys have no changes in flight.
  void resolvePage(
      Turn turn, TxnRef txn, TxnOutcome outcome, List<Intent> intents, Flights.Landing landing) {
    Request.Resolve resolve = new Request.Resolve(txn, List.of(), outcome, true);
    List<Change> changes = new ArrayList<>();
    intents.forEach(intent -> changes(changes, resolve, intent.key(), intent));
    propose(
        turn,
        resolve,
        new Part(Lists.map(intents, Intent::key), changes),
        (then, applied) -> {
          landing.landed(then, applied);
          unlocked.unlocked(then, over(resolve));
        });
  }

  /// Resolves intents whose transaction record a read has found in this shard. Possibly no other
  /// request will ever resolve them.
  void settle(Turn turn, TxnRef txn, TxnOutcome outcome, List<Key> keys) {
    scene.intents().decided(txn.id(), outcome);
    List<Key> free = Lists.filter(keys, key -> !scene.flights().busy(key));
    if (!free.isEmpty() && !scene.intents().isBulk(txn.id())) {
      turn.followUp(new Input.Asked(Call.INTERNAL, new Request.Resolve(txn, free, outcome, false)));
    }
  }

  /// Resolves, ahead of the pager, the intents of ended bulk transactions on the keys that a call
  /// wants to lock. Otherwise the call would push and resolve them one by one.
  Wait clearFor(Turn turn, Request request) {
    for (IntentIndex.Entry ended : scene.intents().resolving()) {
      List<Key> held =
          Lists.filter(
              Footprint.keysOf(request), key -> ended.spans.contains(key) && holds(ended.txn, key));
      if (!held.isEmpty()) {
        TxnOutcome outcome = Objects.requireNonNull(ended.outcome);
        turn.followUp(
            new Input.Asked(Call.INTERNAL, new Request.Resolve(ended.txn, held, outcome, true)));
        return new Wait.ForKey(held.getFirst());
      }
    }
    return Turn.SETTLED;
  }

  private boolean holds(TxnRef txn, Key key) {
    Intent intent = scene.state().intent(key);
    return intent != null && intent.txn().id().equals(txn.id());
  }

  /// Releases the attempt's locks if it no longer needs them. An aborted attempt needs none,
  /// regardless of the sender: one of its delayed requests may have acquired locks after it
  /// released them.
  private Set<Key> over(Request.Resolve resolve) {
    boolean needless = resolve.over() || resolve.outcome() instanceof TxnOutcome.Aborted;
    return needless ? scene.locks().release(resolve.txn().id()) : Set.of();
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
    boolean worthKnowing = !scene.tooOld(resolve.txn());
    if (worthKnowing && (found || scene.state().resolved(txn, key) == null)) {
      // Also for keys without an intent, so that a prepare still in flight does not write one.
      changes.add(new Change.RememberResolved(txn, key, resolve.outcome()));
    }
  }
}
