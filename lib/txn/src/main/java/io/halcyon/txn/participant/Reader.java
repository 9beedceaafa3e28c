package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Serves reads in the order that C1 requires: record the read in the timestamp cache, wait for
/// in-flight writes at or below it, wait for a bound that covers it, and read. A refresh does the
/// same at a later timestamp, but only checks for changes.
///
/// Once admitted, a read returns the same result whenever it runs. It runs within the step if it is
/// short and in memory, and otherwise on a snapshot.
final class Reader {
  /// Beyond this many ranges, neighbours in one index are recorded as a single range, which is
  /// cheaper.
  private static final int SEPARATE_RANGES_MAX = 32;

  /// Entries that exceed this size are not joined, so that entries and rows fit in one message.
  private static final long JOINED_ENTRY_BYTES_MAX = 256 << 10;

  private final ParticipantContext context;
  private final RowLocator locator;
  private final Validator validator;
  private final Resolver resolver;
  private long keysPinnedUpTo;

  Reader(ParticipantContext context, Resolver resolver, Validator validator, RowLocator locator) {
    this.locator = locator;
    this.validator = validator;
    this.context = context;
    this.resolver = resolver;
  }

  WaitReason read(ParticipantStep step, Call call, Request.Read read) {
    if (call.readAt == 0) {
      call.readAt = read.readAt() == 0 ? step.hlc() : read.readAt();
    }
    long readAt = call.readAt;
    TxnId own = read.reader();
    WaitReason wait = admit(call, read.spans(), readAt, own == null ? null : own.owner());
    if (!wait.isSettled()) {
      return wait;
    }
    context.intents().recordPushes(read.known());
    fetch(step, call, read, (later, found) -> join(later, call, read, found));
    return ParticipantStep.SETTLED;
  }

  /// Executes an admitted read, and delivers its result in this step or a later one.
  private void fetch(
      ParticipantStep step,
      Call call,
      Request.Read read,
      BiConsumer<ParticipantStep, RowReader.Result> then) {
    long readAt = call.readAt;
    TxnId own = read.reader();
    Map<Span, Span> intents = new HashMap<>();
    for (Span span : read.spans()) {
      Span part = context.intents().narrow(span, readAt, own);
      if (part != null) {
        intents.put(span, part);
      }
    }
    var admitted =
        new RowReader.Admitted(
            read, readAt, context.intents().pushResults(read.known(), readAt), intents);
    BiConsumer<ParticipantStep, RowReader.Result> done =
        (later, found) -> {
          found
              .decidedHere()
              .forEach((txn, decided) ->
                  resolver.resolveDecided(later, txn, decided.outcome(), decided.keys()));
          then.accept(later, found);
        };
    RowReader.Result result;
    try {
      result = tryInline(admitted);
    } catch (HalcyonException e) {
      // The GC horizon may pass the read timestamp between reading the entries and their rows.
      if (!(e.failure() instanceof Failure.OutOfRange)) {
        throw e;
      }
      step.refuse(call, e.failure());
      return;
    }
    if (result == null) {
      AsyncRead.start(
          step,
          snapshot -> new RowReader(snapshot, admitted).read(),
          done,
          (later, failure) -> later.refuse(call, failure));
    } else {
      done.accept(step, result);
    }
  }

  /// Returns null if the read is long, or needs a snapshot or the disk.
  private RowReader.@Nullable Result tryInline(RowReader.Admitted admitted) {
    if (admitted.read().spans().size() > context.state().limits().inlineKeys()
        || Lists.any(admitted.intents().values(), context.intents()::isResolving)) {
      return null;
    }
    try {
      return new RowReader(context.state().stored(), admitted).read();
    } catch (WouldBlockException _) {
      return null;
    }
  }

  /// Adds the rows of an index join, if there is one, and responds. The rows come from a second
  /// read at the same timestamp, which never waits or pushes. The coordinator requests any omitted
  /// rows.
  private void join(ParticipantStep step, Call call, Request.Read read, RowReader.Result found) {
    if (!(found.response() instanceof Response.Rows entries)) {
      step.reply(call, found.response(), found.shown());
      return;
    }
    List<Span> points = joinable(read.join(), entries);
    if (points.isEmpty()) {
      step.reply(call, response(read, entries, List.of(), found.shown()), found.shown());
      return;
    }
    TxnId own = read.reader();
    recordRead(points, call.readAt, own == null ? null : own.owner());
    fetch(
        step,
        call,
        new Request.Read(own, call.readAt, points, 0, false, read.known()),
        (later, rows) -> {
          List<Row> joined = rows.response() instanceof Response.Rows all ? all.rows() : List.of();
          long shown = Math.max(found.shown(), rows.shown());
          later.reply(call, response(read, entries, joined, shown), shown);
        });
  }

  /// Returns the entries' rows that this shard owns and that have no write in flight or reserved.
  private List<Span> joinable(@Nullable IndexJoin join, Response.Rows entries) {
    if (join == null
        || entries.rows().size() > join.entriesMax()
        || entries.rowBytes() > JOINED_ENTRY_BYTES_MAX) {
      return List.of();
    }
    List<Row> present = Lists.filter(entries.rows(), entry -> entry.version().exists());
    List<Row> first = present.subList(0, Math.min(present.size(), join.rowsMax()));
    return Lists.filter(
        Lists.map(locator.ownedRows(join.mapping(), first), Span::point),
        point ->
            context.inFlight().firstBusyKey(point, entries.readAt()) == null
                && context.reservations().admit(point, entries.readAt(), null).isSettled());
  }

  private static Response.Rows response(
      Request.Read read, Response.Rows rows, List<Row> joined, long shown) {
    return new Response.Rows(
        rows.readAt(), rows.rows(), rows.rest(), joined, read.provisional() ? shown : 0);
  }

  /// Records a read in the timestamp cache and returns the reason why it must wait, if any.
  WaitReason admit(Call call, List<Span> spans, long readAt, @Nullable Owner by) {
    if (!call.readRecorded) {
      WaitReason reserved = awaitReservations(spans, readAt, by);
      if (!reserved.isSettled()) {
        return reserved;
      }
      recordRead(spans, readAt, by);
      call.readRecorded = true;
    }
    for (Span span : spans) {
      Key busy = context.inFlight().firstBusyKey(span, readAt);
      if (busy != null) {
        return new WaitReason.ForKey(busy);
      }
    }
    return context.bound().covers(readAt)
        ? ParticipantStep.SETTLED
        : new WaitReason.ForBound(readAt);
  }

  /// See {@link Participant#tryAdmitRead}. Without reservations, recording a read changes only the
  /// timestamp cache.
  boolean tryAdmit(List<Span> spans, long readAt) {
    if (!context.reservations().isEmpty() || !context.bound().covers(readAt)) {
      return false;
    }
    for (Span span : spans) {
      if (context.inFlight().firstBusyKey(span, readAt) != null
          || context.intents().narrow(span, readAt, null) != null) {
        return false;
      }
    }
    recordRead(spans, readAt, null);
    return true;
  }

  /// Like {@link #admit}, for the spans that a transaction has read or locked.
  WaitReason admitChecks(Call call, List<Check> checks, long upTo, Owner by) {
    List<Span> spans = new ArrayList<>(checks.size());
    for (Check check : checks) {
      if (check.keyOnly()) {
        keysPinnedUpTo = Math.max(keysPinnedUpTo, upTo);
        spans.add(Span.point(pin(check.span().start())));
      } else {
        spans.add(check.span());
      }
    }
    return admit(call, spans, upTo, by);
  }

  /// Returns the greatest timestamp at which other transactions have verified a `KEY_SHARED` lock
  /// on the key, but at least `above`.
  long pinnedUpTo(Key key, Owner writer, long above) {
    return keysPinnedUpTo <= above ? above : context.cache().latest(pin(key), writer, above);
  }

  /// Returns the timestamp cache key for a row's identity, as opposed to its value. It sorts below
  /// all user keys: `00 | "key" | key`.
  static Key pin(Key key) {
    byte[] prefix = {0, 'k', 'e', 'y'};
    return new Key(
        ByteBuffer.allocate(prefix.length + key.bytes().length)
            .put(prefix)
            .put(key.bytes())
            .array());
  }

  /// Records a read, so that later writes of other transactions get higher timestamps.
  void recordRead(List<Span> spans, long readAt, @Nullable Owner by) {
    coalesced(spans).forEach(span -> context.cache().recordRead(span, readAt, by));
  }

  /// Returns the wait of a read whose recording would push a commit off its reserved timestamp.
  private WaitReason awaitReservations(List<Span> spans, long readAt, @Nullable Owner by) {
    if (!context.reservations().isEmpty()) {
      for (Span span : coalesced(spans)) {
        WaitReason wait = context.reservations().admit(span, readAt, by);
        if (!wait.isSettled()) {
          return wait;
        }
      }
    }
    return ParticipantStep.SETTLED;
  }

  /// Returns the spans under which a read is recorded.
  private static List<Span> coalesced(List<Span> spans) {
    List<Span> ranges = Lists.filter(spans, span -> !span.isPoint());
    if (ranges.size() <= SEPARATE_RANGES_MAX) {
      return spans;
    }
    List<Span> recorded = new ArrayList<>(Lists.filter(spans, Span::isPoint));
    Span hull = ranges.getFirst();
    for (Span range : ranges) {
      int common = Arrays.mismatch(hull.start().bytes(), range.start().bytes());
      if (common >= 0 && common < StoredKey.SQL_PREFIX_BYTES) {
        recorded.add(hull);
        hull = range;
      } else {
        hull = hull.hull(range);
      }
    }
    recorded.add(hull);
    return recorded;
  }

  WaitReason refresh(ParticipantStep step, Call call, Request.Refresh refresh) {
    Owner by = refresh.txn().owner();
    WaitReason wait = admitChecks(call, refresh.checks(), refresh.upTo(), by);
    if (!wait.isSettled()) {
      return wait;
    }
    if (Lists.any(refresh.checks(), check -> check.grant() != 0)) {
      // Confirming a lock is a read at the current time, which a deposed leader must not serve.
      call.readAt = call.readAt == 0 ? step.hlc() : call.readAt;
      if (!context.bound().covers(call.readAt)) {
        return new WaitReason.ForBound(call.readAt);
      }
    }
    validator.validate(step, call, refresh, later -> later.reply(call, new Response.Done(), 0));
    return ParticipantStep.SETTLED;
  }

  /// Returns the timestamp that a conflict response depends on.
  static long exposedTimestamp(Response response) {
    if (response instanceof Response.Changed changed) {
      return changed.at();
    }
    return response instanceof Response.WriteConflict conflict ? conflict.at() : 0;
  }
}
