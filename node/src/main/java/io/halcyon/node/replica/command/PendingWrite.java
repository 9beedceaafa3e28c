package io.halcyon.node.replica.command;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.rpc.trace.TraceSpan;
import org.jspecify.annotations.Nullable;

/// A write from its arrival until its response. Owned by the shard's executor until it is proposed,
/// then by the thread that completes its entry.
public final class PendingWrite {

  private final Command command;
  private final @Nullable RequestFingerprint fingerprint;
  private final int bytes;
  private final Reply reply;
  private final long deadlineNanos;
  private byte[] result = new byte[0];
  private @Nullable Failure refusal;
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

  public void setResult(Evaluator.Result evaluated) {

    result = evaluated.body();
    refusal = evaluated.failure();
  }

  /// Responds with the result of the evaluation.
  public void respond() {
    if (refusal == null) {
      reply.ok(result);
    } else {
      fail(refusal);
    }
  }

  public void fail(Failure failure) {
    reply.fail(failure);
  }
}
