package io.halcyon.node.replica.command;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.rpc.trace.TraceSpan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A write from its arrival until its response. Owned by the shard's executor until it is proposed,
/// then by the thread that completes its entry.
public final class PendingWrite {
  public static final int[] NO_STRIPES = {};

  private final Command command;
  private final @Nullable RequestFingerprint fingerprint;
  private final int bytes;
  private final Reply reply;
  private final long deadlineNanos;
  // Guarded by this object's lock, with `responded`.
  private @Nullable List<Reply> duplicates;
  private boolean responded;
  private int[] stripes = NO_STRIPES;
  private byte[] result = new byte[0];
  private @Nullable Failure refusal;
  private long commitTimestamp;
  private long requiredTerm;

  /// Creates an internal write, which has no request fingerprint.
  public PendingWrite(Command command, int bytes, Reply reply, long deadlineNanos) {
    this(command, null, bytes, reply, deadlineNanos);
  }

  /// @param fingerprint the fingerprint that is stored with its request id; null if the router sent
  ///   none
  /// @param bytes its size for the limits of queues and entries
  public PendingWrite(
      Command command,
      @Nullable RequestFingerprint fingerprint,
      int bytes,
      Reply reply,
      long deadlineNanos) {
    this.fingerprint = fingerprint;
    this.command = command;
    this.bytes = bytes;
    this.reply = reply;
    this.deadlineNanos = deadlineNanos;
  }

  /// Restricts the write to the term in which its preconditions were checked; 0 for any term.
  public void restrictToTerm(long term) {
    requiredTerm = term;
  }

  public boolean isAllowedIn(long term) {
    return requiredTerm == 0 || requiredTerm == term;
  }

  public TraceSpan span() {
    return reply.span();
  }

  public Command command() {
    return command;
  }

  public @Nullable RequestFingerprint fingerprint() {
    return fingerprint;
  }

  /// Returns why a write with the same request id is not a retry of this one; null if it is.
  public @Nullable Failure checkRetry(PendingWrite other) {
    if (fingerprint != null && other.fingerprint != null) {
      return fingerprint.refusal(other.fingerprint);
    }
    boolean alike =
        command.getClass() == other.command.getClass()
            && Arrays.equals(command.anchor(), other.command.anchor());
    return alike ? null : RequestFingerprint.usedForAnotherRequest();
  }

  public boolean isExpired(long nowNanos) {
    return nowNanos - deadlineNanos > 0;
  }

  /// Returns the caller's deadline, on the node's monotonic clock.
  public long deadlineNanos() {
    return deadlineNanos;
  }

  public int bytes() {
    return bytes;
  }

  /// Records the stripes that this write has marked as pending.
  public void setStripes(int[] held) {
    stripes = held;
  }

  public int[] stripes() {
    return stripes;
  }

  public void setResult(long timestamp, Evaluator.Result evaluated) {
    commitTimestamp = timestamp;
    result = evaluated.body();
    refusal = evaluated.failure();
  }

  /// Returns the commit timestamp; 0 for a keyless write.
  public long commitTimestamp() {
    return commitTimestamp;
  }

  /// Attaches a retry that arrived while this attempt is in flight, so that both get the same
  /// response.
  ///
  /// @return false if this attempt has already had its response
  public synchronized boolean attachRetry(PendingWrite retry) {
    if (responded) {
      return false;
    }
    if (duplicates == null) {
      duplicates = new ArrayList<>(1);
    }
    duplicates.add(retry.reply);
    return true;
  }

  /// Responds with the result of the evaluation.
  public void respond() {
    if (refusal == null) {
      succeed(result);
    } else {
      fail(refusal);
    }
  }

  private void succeed(byte[] body) {
    reply.ok(body);
    takeDuplicates().forEach(each -> each.ok(body));
  }

  public void fail(Failure failure) {
    reply.fail(failure);
    takeDuplicates().forEach(each -> each.fail(failure));
  }

  private synchronized List<Reply> takeDuplicates() {
    responded = true;
    List<Reply> taken = duplicates == null ? List.of() : duplicates;
    duplicates = null;
    return taken;
  }
}
