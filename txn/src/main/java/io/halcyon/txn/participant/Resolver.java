package io.halcyon.txn.participant;

import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Makes versions of intents, or removes them; repeated it changes nothing.
final class Resolver {
  private static final long PART_BYTES = 1 << 20;

  private final Scene scene;
  private final Unlocked unlocked;

  Resolver(Scene scene, Unlocked unlocked) {
    this.scene = scene;
    this.unlocked = unlocked;
  }

  Wait resolve(Turn turn, Call call, Request.Resolve resolve) {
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
    long at = resolve.outcome() instanceof TxnOutcome.Committed committed ? committed.at() : 0;
    int[] open = {parts.size()};
    for (Part part : parts) {
      scene
          .flights()
          .propose(
              turn,
              part.changes(),
              part.keys(),
              at,
              null,
              (then, applied) -> {
                if (!applied) {
                  // Whoever asks again finds the other parts done.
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
    if (resolve.over() && at > 0) {
      handOn(turn, resolve, parts);
    }
    return Turn.SETTLED;
  }

  /// Lets the locks of a committed transaction go before its versions have landed: the next holder
  /// is told them meanwhile, and only its own write waits
  /// (docs/internals/two-phase-commit.md#locks).
  private void handOn(Turn turn, Request.Resolve resolve, List<Part> parts) {
    for (Part part : parts) {
      for (Change change : part.changes()) {
        // Whether a value has expired is for the store to say.
        if (change instanceof Change.PutVersion(Key key, long at, Value value)
            && (value == null || value.expiresAtMillis() == 0)) {
          scene.flights().resolves(key, new Version(at, value));
        }
      }
    }
    unlocked.unlocked(turn, over(resolve));
  }

  /// What is proposed at once.
  private record Part(List<Key> keys, List<Change> changes) {}

  /// Divides what there is to do, as the values of many keys may be more than an entry holds.
  private List<Part> parts(Request.Resolve resolve) {
    List<Part> parts = new ArrayList<>();
    List<Key> keys = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    long bytes = 0;
    for (Key key : resolve.keys()) {
      int before = changes.size();
      changes(changes, resolve, key);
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

  /// Ends an intent whose owner's record a read has found in this very shard: nobody else may ever
  /// ask for it.
  void settle(Turn turn, Intent intent, TxnOutcome outcome) {
    Key key = intent.key();
    if (scene.flights().busy(key)) {
      return;
    }
    Request.Resolve resolve = new Request.Resolve(intent.txn(), List.of(key), outcome, false);
    List<Change> changes = new ArrayList<>();
    changes(changes, resolve, key);
    long at = outcome instanceof TxnOutcome.Committed committed ? committed.at() : 0;
    scene.flights().propose(turn, changes, List.of(key), at, null, (_, _) -> {});
  }

  /// Lets the attempt's locks go if it needs them no more. One that was aborted has no use for any,
  /// whoever says so: a request of its own that came late may have taken them after it had let go.
  private Set<Key> over(Request.Resolve resolve) {
    boolean needless = resolve.over() || resolve.outcome() instanceof TxnOutcome.Aborted;
    return needless ? scene.locks().release(resolve.txn().id()) : Set.of();
  }

  private void changes(List<Change> changes, Request.Resolve resolve, Key key) {
    TxnId txn = resolve.txn().id();
    Intent intent = scene.state().intent(key);
    boolean found = intent != null && intent.txn().id().equals(txn);
    if (intent != null && found) {
      if (resolve.outcome() instanceof TxnOutcome.Committed committed) {
        changes.add(new Change.PutVersion(key, committed.at(), intent.value()));
        scene.writers().wrote(key, committed.at(), intent.txn());
      }
      changes.add(new Change.RemoveIntent(key));
    }
    boolean worthKnowing = !scene.tooOld(resolve.txn());
    if (worthKnowing && scene.state().resolved(txn, key) == null) {
      // Also where there was none: a prepare that is still under way must not lay one.
      changes.add(new Change.RememberResolved(txn, key, resolve.outcome()));
    }
  }
}
