package io.halcyon.txnwire;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.sequence.SequenceSpec;
import io.halcyon.proto.internal.v1.IndexJoinRecord;
import io.halcyon.proto.internal.v1.LockModeCode;
import io.halcyon.proto.internal.v1.TxnCall;
import io.halcyon.proto.internal.v1.TxnCommit;
import io.halcyon.proto.internal.v1.TxnCommitOnePhase;
import io.halcyon.proto.internal.v1.TxnLock;
import io.halcyon.proto.internal.v1.TxnNextValues;
import io.halcyon.proto.internal.v1.TxnPrepare;
import io.halcyon.proto.internal.v1.TxnPush;
import io.halcyon.proto.internal.v1.TxnRead;
import io.halcyon.proto.internal.v1.TxnRefresh;
import io.halcyon.proto.internal.v1.TxnResolve;
import io.halcyon.proto.internal.v1.TxnResolveAll;
import io.halcyon.proto.internal.v1.TxnUnlock;
import io.halcyon.txn.participant.IndexJoin;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.Lock.ReadsIfLocked;
import io.halcyon.txn.record.Write;
import java.util.List;

/// Decodes requests from protobuf messages. Throws `Invalid` for missing, unknown or out-of-range
/// fields.
final class RequestDecoder {
  private RequestDecoder() {}

  static Request decode(TxnCall call) {
    return switch (call.getKindCase()) {
      case READ -> read(call.getRead());
      case LOCK -> lock(call.getLock());
      case UNLOCK -> unlock(call.getUnlock());
      case REFRESH -> refresh(call.getRefresh());
      case PREPARE -> prepare(call.getPrepare());
      case COMMIT_ONE_PHASE -> commitOnePhase(call.getCommitOnePhase());
      case COMMIT -> commit(call.getCommit());
      case NEXT_VALUES -> nextValues(call.getNextValues());
      case ABORT ->
          new Request.Abort(
              PartDecoder.ref(call.getAbort().hasTxn(), call.getAbort().getTxn()),
              PartDecoder.cause(call.getAbort().getCause()));
      case PUSH -> push(call.getPush());
      case HEARTBEAT ->
          new Request.Heartbeat(
              PartDecoder.ref(call.getHeartbeat().hasTxn(), call.getHeartbeat().getTxn()),
              Lists.map(call.getHeartbeat().getWaitsForList(), PartDecoder::ref));
      case TOUCH ->
          new Request.Touch(PartDecoder.ref(call.getTouch().hasTxn(), call.getTouch().getTxn()));
      case STATUS ->
          new Request.Status(PartDecoder.ref(call.getStatus().hasTxn(), call.getStatus().getTxn()));
      case RESOLVE -> resolve(call.getResolve());
      case RESOLVE_ALL -> resolveAll(call.getResolveAll());
      case FORGET ->
          new Request.Forget(PartDecoder.ref(call.getForget().hasTxn(), call.getForget().getTxn()));
      case RELEASE ->
          new Request.Release(
              PartDecoder.ref(call.getRelease().hasTxn(), call.getRelease().getTxn()));
      case KIND_NOT_SET -> throw MessageLimits.unknown("kind of request");
    };
  }

  private static Request.Read read(TxnRead read) {
    return new Request.Read(
        read.hasReader() ? PartDecoder.id(read.getReader()) : null,
        PartDecoder.timestamp(read.getReadAt()),
        Lists.map(read.getSpansList(), PartDecoder::span),
        MessageLimits.nonNegative(read.getLimit(), "limit"),
        read.getReverse(),
        Lists.map(read.getKnownList(), PartDecoder::verdict),
        MessageLimits.nonNegative(read.getLimitEach(), "limit of each range"),
        read.getProvisional(),
        read.hasJoin() ? join(read.getJoin()) : null);
  }

  private static IndexJoin join(IndexJoinRecord join) {
    MessageLimits.requirePresent(join.hasMapping(), "mapping of an index join");
    return new IndexJoin(
        PartDecoder.value(join.getMapping()),
        MessageLimits.nonNegative(join.getRowsMax(), "row limit of an index join"),
        MessageLimits.nonNegative(join.getEntriesMax(), "entry limit of an index join"));
  }

  private static Request.Lock lock(TxnLock lock) {
    ReadsIfLocked reads =
        lock.getReadsIfLockedAndExisting() ? ReadsIfLocked.EXISTING : ReadsIfLocked.ABSENT;
    return new Request.Lock(
        PartDecoder.ref(lock.hasTxn(), lock.getTxn()),
        Lists.map(lock.getKeysList(), PartDecoder::key),
        PartDecoder.mode(lock.getMode()),
        PartDecoder.policy(lock.getPolicy()),
        PartDecoder.timestamp(lock.getReadAt()),
        MessageLimits.nonNegative(lock.getSequence(), "sequence"),
        lock.hasReadsIfLockedAndExisting() ? reads : ReadsIfLocked.NONE,
        lock.getRemoves(),
        PartDecoder.timestamp(lock.getReinsertedAfter()));
  }

  private static Request.Unlock unlock(TxnUnlock unlock) {
    return new Request.Unlock(
        PartDecoder.ref(unlock.hasTxn(), unlock.getTxn()),
        Lists.map(unlock.getKeysList(), PartDecoder::key),
        unlock.getKeep() == LockModeCode.LOCK_MODE_UNSPECIFIED
            ? null
            : PartDecoder.mode(unlock.getKeep()),
        MessageLimits.nonNegative(unlock.getSequence(), "sequence"));
  }

  private static Request.Refresh refresh(TxnRefresh refresh) {
    return new Request.Refresh(
        PartDecoder.id(refresh.hasTxn(), refresh.getTxn()),
        Lists.map(refresh.getChecksList(), PartDecoder::check),
        PartDecoder.timestamp(refresh.getUpTo()),
        Lists.map(refresh.getKnownList(), PartDecoder::verdict));
  }

  private static Request.Prepare prepare(TxnPrepare prepare) {
    List<Write> writes = Lists.map(prepare.getWritesList(), PartDecoder::write);
    if (prepare.getBatched() && !Write.ascend(writes)) {
      throw new HalcyonException(new Failure.Invalid("the keys of a batched prepare must ascend"));
    }
    return new Request.Prepare(
        PartDecoder.ref(prepare.hasTxn(), prepare.getTxn()),
        writes,
        PartDecoder.timestamp(prepare.getAtLeast()),
        prepare.getBatched());
  }

  private static Request.ResolveAll resolveAll(TxnResolveAll all) {
    return new Request.ResolveAll(
        PartDecoder.ref(all.hasTxn(), all.getTxn()),
        PartDecoder.outcome(all.hasOutcome(), all.getOutcome()));
  }

  private static Request.CommitOnePhase commitOnePhase(TxnCommitOnePhase commit) {
    return new Request.CommitOnePhase(
        PartDecoder.ref(commit.hasTxn(), commit.getTxn()),
        Lists.map(commit.getWritesList(), PartDecoder::write),
        Lists.map(commit.getChecksList(), PartDecoder::check),
        PartDecoder.timestamp(commit.getAtLeast()),
        commit.getMayMove(),
        PartDecoder.answer(commit.hasAnswer(), commit.getAnswer()),
        Lists.map(commit.getKnownList(), PartDecoder::verdict),
        commit.hasNotAfter() ? PartDecoder.timestamp(commit.getNotAfter()) : Long.MAX_VALUE);
  }

  private static Request.Commit commit(TxnCommit commit) {
    long at = PartDecoder.timestamp(commit.getAt());
    return new Request.Commit(
        PartDecoder.ref(commit.hasTxn(), commit.getTxn()),
        at,
        commit.hasNotAfter() ? PartDecoder.timestamp(commit.getNotAfter()) : at,
        PartDecoder.answer(commit.hasAnswer(), commit.getAnswer()),
        Lists.map(commit.getWritesList(), PartDecoder::write));
  }

  private static Request.NextValues nextValues(TxnNextValues next) {
    if (next.getIncrement() == 0 || next.getMin() > next.getMax()) {
      throw MessageLimits.unknown("kind of sequence");
    }
    return new Request.NextValues(
        PartDecoder.ref(next.hasTxn(), next.getTxn()),
        new SequenceSpec(
            next.getFirst(), next.getIncrement(), next.getMin(), next.getMax(), next.getCycle()),
        MessageLimits.nonNegative(next.getCount(), "count"));
  }

  private static Request.Push push(TxnPush push) {
    return new Request.Push(
        PartDecoder.ref(push.hasTarget(), push.getTarget()),
        PartDecoder.timestamp(push.getAbove()),
        PartDecoder.millis(push.getPatienceMillis()));
  }

  private static Request.Resolve resolve(TxnResolve resolve) {
    return new Request.Resolve(
        PartDecoder.ref(resolve.hasTxn(), resolve.getTxn()),
        Lists.map(resolve.getKeysList(), PartDecoder::key),
        PartDecoder.outcome(resolve.hasOutcome(), resolve.getOutcome()),
        resolve.getOver());
  }
}
