package io.halcyon.txnwire;

import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.TxnBlocked;
import io.halcyon.proto.internal.v1.TxnCallResult;
import io.halcyon.proto.internal.v1.TxnChanged;
import io.halcyon.proto.internal.v1.TxnEnded;
import io.halcyon.proto.internal.v1.TxnLockRefused;
import io.halcyon.proto.internal.v1.TxnLocked;
import io.halcyon.proto.internal.v1.TxnPending;
import io.halcyon.proto.internal.v1.TxnRows;
import io.halcyon.proto.internal.v1.TxnWaiting;
import io.halcyon.proto.internal.v1.TxnWriteConflict;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;

/// Decodes responses from protobuf messages. Throws `Invalid` for missing, unknown or out-of-range
/// fields.
final class ResponseDecoder {
  private ResponseDecoder() {}

  static Response decode(TxnCallResult result) {
    return switch (result.getKindCase()) {
      case DONE -> new Response.Done();
      case ROWS -> rows(result.getRows());
      case LOCKED -> locked(result.getLocked());
      case PREPARED -> new Response.Prepared(PartDecoder.timestamp(result.getPrepared().getAt()));
      case ENDED -> ended(result.getEnded());
      case PENDING -> pending(result.getPending());
      case NOT_DECIDED -> new Response.NotDecided();
      case TOO_OLD -> new Response.TooOld();
      case RESOLVING -> new Response.Resolving();
      case TOO_LARGE -> new Response.TooLarge();
      case BLOCKED -> blocked(result.getBlocked());
      case WAITING -> waiting(result.getWaiting());
      case LOCK_REFUSED -> lockRefused(result.getLockRefused());
      case LOCK_LOST -> new Response.LockLost(PartDecoder.key(result.getLockLost().getKey()));
      case MUST_MOVE ->
          new Response.MustMove(PartDecoder.timestamp(result.getMustMove().getLeast()));
      case CHANGED -> changed(result.getChanged());
      case WRITE_CONFLICT -> writeConflict(result.getWriteConflict());
      case KIND_NOT_SET -> throw MessageLimits.unknown("kind of response");
    };
  }

  private static Response.Rows rows(TxnRows rows) {
    return new Response.Rows(
        PartDecoder.timestamp(rows.getReadAt()),
        Lists.map(rows.getRowsList(), PartDecoder::row),
        Lists.map(rows.getRestList(), PartDecoder::span),
        Lists.map(rows.getJoinedList(), PartDecoder::row),
        PartDecoder.timestamp(rows.getUnchangedSince()));
  }

  private static Response.Locked locked(TxnLocked locked) {
    return new Response.Locked(
        PartDecoder.timestamp(locked.getAt()),
        Lists.map(locked.getRowsList(), PartDecoder::row),
        Lists.map(locked.getSkippedList(), PartDecoder::key),
        Lists.map(locked.getIntentsList(), PartDecoder::obstacle),
        locked.getGrant(),
        locked.getHoldsNone(),
        Lists.map(locked.getReinsertedList(), PartDecoder::key));
  }

  private static Response.Ended ended(TxnEnded ended) {
    return new Response.Ended(
        PartDecoder.ref(ended.hasTxn(), ended.getTxn()),
        PartDecoder.outcome(ended.hasOutcome(), ended.getOutcome()),
        PartDecoder.value(ended.hasAnswer(), ended.getAnswer()));
  }

  private static Response.Pending pending(TxnPending pending) {
    return new Response.Pending(
        PartDecoder.timestamp(pending.getPushedTo()),
        PartDecoder.millis(pending.getSilentMillis()),
        Lists.map(pending.getWaitsForList(), PartDecoder::ref));
  }

  private static Response.Blocked blocked(TxnBlocked blocked) {
    return new Response.Blocked(
        PartDecoder.timestamp(blocked.getReadAt()),
        Lists.map(blocked.getByList(), PartDecoder::obstacle));
  }

  private static Response.Waiting waiting(TxnWaiting waiting) {
    return new Response.Waiting(
        PartDecoder.key(waiting.getKey()),
        Lists.map(waiting.getBlockersList(), PartDecoder::blocker),
        PartDecoder.millis(waiting.getWaitedMillis()));
  }

  private static Response.LockRefused lockRefused(TxnLockRefused refused) {
    return new Response.LockRefused(
        PartDecoder.key(refused.getKey()),
        Lists.map(refused.getBlockersList(), PartDecoder::blocker));
  }

  private static Response.Changed changed(TxnChanged changed) {
    return new Response.Changed(
        new Key(MessageLimits.bound(changed.getKey())),
        PartDecoder.timestamp(changed.getAt()),
        changed.hasBy() ? PartDecoder.ref(changed.getBy()) : null);
  }

  private static Response.WriteConflict writeConflict(TxnWriteConflict conflict) {
    return new Response.WriteConflict(
        PartDecoder.key(conflict.getKey()),
        PartDecoder.timestamp(conflict.getAt()),
        conflict.hasBy() ? PartDecoder.ref(conflict.getBy()) : null,
        conflict.getUndecided());
  }
}
