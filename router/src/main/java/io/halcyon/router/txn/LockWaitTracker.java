package io.halcyon.router.txn;

import io.halcyon.router.activity.LockKind;
import io.halcyon.router.activity.LockWaitMeter;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Write;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Tracks a transaction's lock waits from the responses of shards. Times are monotonic nanoseconds.
/// Owned by the transaction's strand.
public final class LockWaitTracker {
  /// A wait for a row lock.
  public record Wait(Key key, LockMode mode, List<Blocker> blockers, long sinceNanos) {}

  private LockWaitMeter meter = new LockWaitMeter();
  private @Nullable Wait current;

  /// Sets the meter that records the waits of the next command.
  void setMeter(LockWaitMeter next) {
    meter = next;
  }

  public @Nullable Wait current() {
    return current;
  }

  /// @param waitedMillis the lock wait of this request, as reported by its shard
  void onResponse(Request request, Response response, long waitedMillis, long sent, long now) {
    long granted = Math.min(now, sent + TimeUnit.MILLISECONDS.toNanos(waitedMillis));
    if (response instanceof Response.Waiting waiting) {
      meter.begin(LockKind.ROW, sent);
      current =
          new Wait(
              waiting.key(),
              Objects.requireNonNullElse(modeOf(request, waiting.key()), LockMode.EXCLUSIVE),
              waiting.blockers(),
              now - TimeUnit.MILLISECONDS.toNanos(waiting.waitedMillis()));
      return;
    }
    if (waitedMillis > 0) {
      meter.add(sent, granted);
    }
    endIfAwaited(request, granted);
    if (pushesForRead(request)) {
      meter.add(sent, now);
      if (current == null) {
        meter.end(now);
      }
    }
  }

  void onRequest(Request request, long now) {
    if (current == null && pushesForRead(request)) {
      meter.begin(LockKind.INTENT, now);
    }
  }

  /// Time without a leader does not count as a lock wait.
  void onFailure(Request request, long sent) {
    endIfAwaited(request, sent);
  }

  void statementEnded(long now) {
    current = null;
    meter.end(now);
  }

  private void endIfAwaited(Request request, long at) {
    if (current != null && modeOf(request, current.key()) != null) {
      current = null;
      meter.end(at);
    }
  }

  private static boolean pushesForRead(Request request) {
    return request instanceof Request.Push push && push.above() != 0;
  }

  /// Returns the mode in which a request locks a key; null if it does not.
  private static @Nullable LockMode modeOf(Request request, Key key) {
    return switch (request) {
      case Request.Lock lock -> lock.keys().contains(key) ? lock.mode() : null;
      case Request.Prepare prepare -> modeOf(prepare.writes(), key);
      case Request.CommitOnePhase commit -> modeOf(commit.writes(), key);
      case Request.Commit commit -> modeOf(commit.writes(), key);
      default -> null;
    };
  }

  private static @Nullable LockMode modeOf(List<Write> writes, Key key) {
    for (Write write : writes) {
      if (write.key().equals(key)) {
        return write.keepsKey() ? LockMode.NO_KEY_EXCLUSIVE : LockMode.EXCLUSIVE;
      }
    }
    return null;
  }
}
