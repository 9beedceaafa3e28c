package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.record.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Evaluates single operations ({@link Request.Apply}).
///
/// The operations of one step form a *group*, which is one proposal. Each has a greater timestamp
/// than the one before, and sees its writes. That is safe because a proposal is applied whole or
/// not at all, and it lets a hot key take any number of writes in one log entry.
///
/// An operation uses the lock table only to wait for its turn. Once it is evaluated, its writes are
/// in flight, which makes everyone outside the group wait, and its reads are in the timestamp
/// cache, which puts later writes above it (T1).
final class SingleOperations {
  /// A group takes no further operation once it has this size.
  private static final int GROUP_BYTES_MAX = 256 << 10;

  /// Operations wait while the groups in flight exceed this size. Results can be far larger than
  /// their requests, so the host's limits do not bound it.
  private static final int IN_FLIGHT_BYTES_MAX = 16 << 20;

  /// The approximate size of a change, without its key and value.
  private static final int CHANGE_BYTES = 48;

  private record Member(Call call, TxnRef txn, long at, Value answer) {}

  private static final class Group {
    private final List<Member> members = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final Map<Key, Version> written = new LinkedHashMap<>();
    private long bytes;
  }

  private final ParticipantContext context;
  private final Locker locker;
  private final Writer writer;

  private final Deque<Group> proposed = new ArrayDeque<>();
  private long proposedBytes;

  // Null between steps.
  private @Nullable Group open;
  private Set<Key> unlocked = Set.of();

  SingleOperations(ParticipantContext context, Locker locker, Writer writer) {
    this.context = context;
    this.locker = locker;
    this.writer = writer;
  }

  WaitReason apply(ParticipantStep step, Call call, Request.Apply apply) {
    TxnRef txn = apply.txn();
    WaitReason known = writer.respondIfDecided(step, call, txn);
    if (known != null) {
      return known;
    }
    if (step.millis() > call.deadlineMillis) {
      unlock(txn);
      step.refuse(call, new Failure.DeadlineExceeded("the write waited past its deadline"));
      return ParticipantStep.SETTLED;
    }
    if (apply.operation().needsOwnProposal()) {
      proposeGroup(step);
    }
    if (proposedBytes >= IN_FLIGHT_BYTES_MAX) {
      return new WaitReason.ForDecision(proposed.element().members.getFirst().txn().id().request());
    }
    List<Write> touched = Lists.map(apply.keys(), key -> new Write(key, null, Write.BLIND));
    WaitReason wait = awaitTurn(step, call, txn, touched);
    if (!wait.isSettled()) {
      return wait;
    }
    try {
      return evaluate(step, call, apply, touched);
    } catch (WouldBlockException e) {
      // Later writes of these keys would invalidate the prefetch, possibly again and again.
      var _ = locker.acquireAll(step, call, txn, touched);
      throw e;
    }
  }

  private WaitReason evaluate(
      ParticipantStep step, Call call, Request.Apply apply, List<Write> touched) {
    TxnRef txn = apply.txn();
    Request.Operation operation = apply.operation();
    long least = open == null ? step.hlc() : open.members.getLast().at() + 1;
    long at = writer.timestamp(step, txn.id().owner(), touched, least);
    if (at == Long.MAX_VALUE) {
      return step.drop(call);
    }
    // The last read of the store: what follows must not be repeated after a prefetch.
    Request.Evaluated evaluated = operation.evaluate(this::newest, at);
    if (operation.readsValues()) {
      // The values must stay valid, including those of keys that are not written.
      apply.keys().forEach(key -> context.cache().recordRead(key, at, txn.id().owner()));
    }
    Group group = join(new Member(call, txn, at, evaluated.answer()), evaluated);
    unlock(txn);
    if (operation.needsOwnProposal() || group.bytes >= GROUP_BYTES_MAX) {
      proposeGroup(step);
    }
    return ParticipantStep.SETTLED;
  }

  /// Returns why an operation must wait. One with several keys locks them while it waits for
  /// changes in flight, because it might otherwise never find all of them free.
  private WaitReason awaitTurn(ParticipantStep step, Call call, TxnRef txn, List<Write> touched) {
    boolean contended = false;
    Key busy = null;
    for (Write write : touched) {
      Key key = write.key();
      contended |= context.locks().isClaimed(key) || context.state().intent(key) != null;
      if (busy == null && context.inFlight().isBusy(key) && writtenInGroup(key) == null) {
        busy = key;
      }
    }
    if (contended || (busy != null && touched.size() > 1)) {
      WaitReason wait = locker.acquireAll(step, call, txn, touched);
      if (!wait.isSettled()) {
        return wait;
      }
    }
    return busy == null ? ParticipantStep.SETTLED : new WaitReason.ForKey(busy);
  }

  private @Nullable Version writtenInGroup(Key key) {
    return open == null ? null : open.written.get(key);
  }

  private Version newest(Key key) {
    Version written = writtenInGroup(key);
    return written == null ? context.state().newest(key) : written;
  }

  private Group join(Member member, Request.Evaluated evaluated) {
    Group group = open == null ? new Group() : open;
    open = group;
    group.members.add(member);
    long at = member.at();
    Value load = evaluated.load();
    if (load != null) {
      group.changes.add(new Change.Load(at, load));
    }
    for (Write write : evaluated.writes()) {
      Value value = write.value();
      group.changes.add(new Change.PutVersion(write.key(), at, value));
      group.written.put(write.key(), new Version(at, value));
      group.bytes += CHANGE_BYTES + write.key().bytes().length;
      group.bytes += value == null ? 0 : value.bytes().length;
    }
    TxnRef txn = member.txn();
    RequestId request = txn.id().request();
    group.changes.add(
        new Change.RememberRequest(
            request, txn.anchor(), new RequestOutcome(txn.id(), at, member.answer())));
    group.bytes += CHANGE_BYTES + member.answer().bytes().length;
    context.inFlight().hold(evaluated.writes(), at, request);
    return group;
  }

  private void unlock(TxnRef txn) {
    if (context.locks().hasClaims(txn.id().owner())) {
      if (unlocked.isEmpty()) {
        unlocked = new LinkedHashSet<>();
      }
      unlocked.addAll(context.locks().release(txn.id()));
    }
  }

  /// Returns the keys that operations have unlocked since the last call. The caller wakes their
  /// waiters, so that a long queue does not become a deep recursion.
  Set<Key> takeUnlocked() {
    Set<Key> taken = unlocked;
    unlocked = Set.of();
    return taken;
  }

  /// Proposes the operations that were evaluated since the last call. Every step ends with this.
  void proposeGroup(ParticipantStep step) {
    Group group = open;
    if (group == null) {
      return;
    }
    open = null;
    proposed.add(group);
    proposedBytes += group.bytes;
    List<Member> members = group.members;
    context
        .inFlight()
        .proposeHeld(
            step,
            new InFlightProposals.Proposal(
                new ArrayList<>(group.written.keySet()),
                members.getFirst().at(),
                Lists.map(members, member -> member.txn().id().request()),
                (then, applied) -> onCompleted(then, group, applied)),
            group.changes,
            members.getLast().at());
  }

  private void onCompleted(ParticipantStep step, Group group, boolean applied) {
    proposed.remove(group);
    proposedBytes -= group.bytes;
    group.members.forEach(member -> respond(step, member, applied));
  }

  private static void respond(ParticipantStep step, Member member, boolean applied) {
    if (applied) {
      var committed = new TxnOutcome.Committed(member.at());
      step.reply(
          member.call(), new Response.Ended(member.txn(), committed, member.answer()), member.at());
    } else {
      step.drop(member.call());
    }
  }
}
