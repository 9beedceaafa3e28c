package io.halcyon.txn.participant;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads under C1, in its order: note in the cache, wait for writes in flight at or below, see that
/// a bound covers it, read. A refresh is the same at a later timestamp, and asks only whether
/// anything has changed.
final class Reader {
  /// Points beyond so many bytes are left for the next request, so that an answer fits a message.
  private static final long POINT_BYTES_MAX = 1 << 20;

  /// Ranges are left beyond fewer: one alone may have a page of as many as all points.
  private static final long RANGE_BYTES_MAX = POINT_BYTES_MAX / 2;

  /// A page of a range ends after so many bytes of intents, and no more are told as obstacles.
  private static final long INTENT_BYTES_MAX = POINT_BYTES_MAX / 4;

  /// What an intent takes besides its keys and its value, about.
  private static final int INTENT_OVERHEAD_BYTES = 64;

  /// More ranges than this are noted as one over them all: by themselves they would push out what
  /// others have noted, and that counts as a read of every key.
  private static final int NOTED_APART_MAX = 32;

  private final Scene scene;
  private final Resolver resolver;
  private long keysPinnedUpTo;

  Reader(Scene scene, Resolver resolver) {
    this.scene = scene;
    this.resolver = resolver;
  }

  /// What a read has found so far.
  private static final class Findings {
    private final long readAt;
    private final Map<TxnId, Verdict> known = new HashMap<>();
    private final List<Row> rows = new ArrayList<>();
    private final List<Span> rest = new ArrayList<>();
    private final List<Response.Obstacle> obstacles = new ArrayList<>();
    private final Map<Intent, TxnOutcome> decidedHere = new LinkedHashMap<>();
    private long shown;
    private long bytes;
    private long obstacleBytes;

    Findings(long readAt, List<Verdict> known) {
      this.readAt = readAt;
      known.forEach(verdict -> this.known.put(verdict.txn(), verdict));
    }

    void shows(long timestamp) {
      shown = Math.max(shown, timestamp);
    }

    /// Those that are left out are met when it is asked again.
    void blockedBy(Intent intent) {
      if (obstacleBytes <= INTENT_BYTES_MAX) {
        obstacleBytes += bytesOfNames(intent);
        obstacles.add(new Response.Obstacle(intent.txn(), intent.key()));
      }
    }

    void add(Row row) {
      bytes += row.bytes();
      rows.add(row);
    }
  }

  Wait read(Turn turn, Call call, Request.Read read) {
    if (call.readAt == 0) {
      call.readAt = read.readAt() == 0 ? turn.hlc() : read.readAt();
    }
    long readAt = call.readAt;
    TxnId own = read.reader();
    Wait wait = admit(call, read.spans(), readAt, own == null ? null : own.owner());
    if (!wait.settled()) {
      return wait;
    }
    Findings findings = new Findings(readAt, read.known());
    int left = read.limit();
    for (Span span : read.spans()) {
      if (findings.bytes > POINT_BYTES_MAX) {
        findings.rest.add(span);
      } else if (span.isPoint()) {
        findings.add(new Row(span.start(), point(findings, span.start(), own)));
      } else if (left <= 0 || findings.bytes > RANGE_BYTES_MAX) {
        findings.rest.add(span);
      } else {
        left -= range(findings, span, read, left);
      }
    }
    findings.decidedHere.forEach((intent, outcome) -> resolver.settle(turn, intent, outcome));
    if (!findings.obstacles.isEmpty()) {
      return turn.reply(call, new Response.Blocked(readAt, findings.obstacles), 0);
    }
    Response rows = new Response.Rows(readAt, findings.rows, findings.rest);
    return turn.reply(call, rows, findings.shown);
  }

  /// Notes a read and returns what it must wait for.
  Wait admit(Call call, List<Span> spans, long readAt, @Nullable Owner by) {
    if (!call.noted) {
      note(spans, readAt, by);
      call.noted = true;
    }
    for (Span span : spans) {
      Key busy = scene.flights().busy(span, readAt);
      if (busy != null) {
        return new Wait.ForKey(busy);
      }
    }
    return scene.bound().covers(readAt) ? Turn.SETTLED : new Wait.ForBound(readAt);
  }

  /// As {@link #admit}, for what a transaction has read or locked.
  Wait admitChecks(Call call, List<Check> checks, long upTo, Owner by) {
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

  /// Returns up to when others have verified `KEY_SHARED` locks of a key; `above` if not beyond.
  long pinnedUpTo(Key key, Owner writer, long above) {
    return keysPinnedUpTo <= above ? above : scene.cache().latest(pin(key), writer, above);
  }

  /// Returns the key by which the cache knows a row's identity apart from its value: below every
  /// stored key of users, `00 | "key" | key`.
  private static Key pin(Key key) {
    byte[] prefix = {0, 'k', 'e', 'y'};
    return new Key(
        ByteBuffer.allocate(prefix.length + key.bytes().length)
            .put(prefix)
            .put(key.bytes())
            .array());
  }

  /// Keeps later writes of others above a read.
  void note(List<Span> spans, long readAt, @Nullable Owner by) {
    List<Span> ranges = Lists.filter(spans, span -> !span.isPoint());
    if (ranges.size() <= NOTED_APART_MAX) {
      spans.forEach(span -> scene.cache().note(span, readAt, by));
      return;
    }
    spans.stream().filter(Span::isPoint).forEach(span -> scene.cache().note(span, readAt, by));
    scene.cache().note(ranges.stream().reduce(Span::hull).orElseThrow(), readAt, by);
  }

  private Version point(Findings findings, Key key, @Nullable TxnId own) {
    Version stored = scene.state().at(key, findings.readAt);
    Version seen = over(findings, stored, scene.state().intent(key), own);
    findings.shows(seen.timestamp());
    return seen;
  }

  /// Returns what is visible of a key with an intent: the later of the stored version and of what
  /// the intent became.
  private Version over(
      Findings findings, Version stored, @Nullable Intent intent, @Nullable TxnId own) {
    if (intent == null || intent.txn().id().equals(own) || intent.preparedAt() > findings.readAt) {
      return stored;
    }
    Verdict verdict = verdict(findings, intent, findings.readAt);
    return switch (verdict) {
      case null -> {
        findings.blockedBy(intent);
        yield stored;
      }
      case Verdict.Committed committed ->
          committed.at() <= findings.readAt && committed.at() > stored.timestamp()
              ? new Version(committed.at(), intent.value())
              : stored;
      case Verdict.Aborted _, Verdict.Above _ -> stored;
    };
  }

  /// Returns what is known of an intent's owner, if it settles a read at `readAt`.
  private @Nullable Verdict verdict(Findings findings, Intent intent, long readAt) {
    TxnId owner = intent.txn().id();
    Verdict known = findings.known.get(owner);
    TxnOutcome local = scene.state().record(intent.txn());
    if (local != null) {
      findings.decidedHere.put(intent, local);
      return switch (local) {
        case TxnOutcome.Committed committed -> new Verdict.Committed(owner, committed.at());
        case TxnOutcome.Aborted _ -> new Verdict.Aborted(owner);
      };
    }
    return known instanceof Verdict.Above above && above.pushedTo() < readAt ? null : known;
  }

  /// Reads a range, or the first rows of it that are wanted.
  ///
  /// @param left most rows
  /// @return how many there were
  private int range(Findings findings, Span span, Request.Read read, int left) {
    boolean reverse = read.reverse();
    int wanted = read.limitEach() == 0 ? Integer.MAX_VALUE : read.limitEach();
    ShardState.Page page =
        scene.state().scan(span, findings.readAt, Math.min(left, wanted), reverse);
    findings.shows(page.shown());
    Span rest = page.rest();
    Span covered = rest == null ? span : span.without(rest);
    Comparator<Key> order = reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
    TreeMap<Key, Version> rows = new TreeMap<>(order);
    page.rows().forEach(row -> rows.put(row.key(), row.version()));
    long bytes = 0;
    for (Iterator<Intent> all = scene.state().intents(covered, reverse).iterator();
        all.hasNext(); ) {
      Intent intent = all.next();
      if (bytes > INTENT_BYTES_MAX) {
        rows.tailMap(intent.key(), true).clear();
        rest =
            reverse
                ? new Span(span.start(), intent.key().next())
                : new Span(intent.key(), span.end());
        break;
      }
      Value value = intent.value();
      bytes += bytesOfNames(intent) + (value == null ? 0 : value.bytes().length);
      Version stored = scene.state().at(intent.key(), findings.readAt);
      Version seen = over(findings, stored, intent, read.reader());
      findings.shows(seen.timestamp());
      if (seen.exists()) {
        rows.put(intent.key(), seen);
      } else {
        rows.remove(intent.key());
      }
    }
    rows.forEach((key, version) -> findings.add(new Row(key, version)));
    if (rest != null && rows.size() < wanted) {
      findings.rest.add(rest);
    }
    return rows.size();
  }

  private static long bytesOfNames(Intent intent) {
    return (long) INTENT_OVERHEAD_BYTES
        + intent.key().bytes().length
        + intent.txn().anchor().bytes().length;
  }

  Wait refresh(Turn turn, Call call, Request.Refresh refresh) {
    Owner by = refresh.txn().owner();
    Wait wait = admitChecks(call, refresh.checks(), refresh.upTo(), by);
    if (!wait.settled()) {
      return wait;
    }
    if (Lists.any(refresh.checks(), check -> check.grant() != 0)) {
      // That a lock is held is a read as of now: a deposed leader must not answer it.
      call.readAt = call.readAt == 0 ? turn.hlc() : call.readAt;
      if (!scene.bound().covers(call.readAt)) {
        return new Wait.ForBound(call.readAt);
      }
    }
    Response changed = unchanged(refresh.txn(), refresh.checks(), refresh.upTo(), refresh.known());
    if (changed == null) {
      return turn.reply(call, new Response.Done(), 0);
    }
    return turn.reply(call, changed, shownBy(changed));
  }

  /// Returns the timestamp that an answer about changes depends on.
  static long shownBy(Response response) {
    if (response instanceof Response.Changed changed) {
      return changed.at();
    }
    return response instanceof Response.WriteConflict conflict ? conflict.at() : 0;
  }

  /// Returns `LockLost`, `Changed` or `Blocked` unless everything is as it was up to `upTo`; the
  /// caller has noted and admitted the read at `upTo`.
  @Nullable Response unchanged(TxnId own, List<Check> checks, long upTo, List<Verdict> known) {
    Findings findings = new Findings(upTo, known);
    for (Check check : checks) {
      Key key = check.span().start();
      if (check.grant() != 0 && !scene.locks().heldSince(own.owner(), key, check.grant())) {
        return new Response.LockLost(key);
      }
      if (check.from() >= upTo) {
        continue;
      }
      Response changed = changedStored(check, upTo);
      if (changed == null) {
        changed = changedByIntent(findings, check, own);
      }
      if (changed != null) {
        return changed;
      }
    }
    return findings.obstacles.isEmpty() ? null : new Response.Blocked(upTo, findings.obstacles);
  }

  private @Nullable Response changedStored(Check check, long upTo) {
    Span span = check.span();
    if (!span.isPoint()) {
      return scene.state().changed(span, check.from(), upTo)
          ? new Response.Changed(span.start(), upTo, null)
          : null;
    }
    long last = scene.state().lastWriteAfter(span.start(), check.from());
    if (last > upTo) {
      long visible = scene.state().at(span.start(), upTo).timestamp();
      last = visible > check.from() ? visible : 0;
    }
    return last > 0
        ? new Response.Changed(span.start(), last, scene.writers().writer(span.start(), last))
        : null;
  }

  private @Nullable Response changedByIntent(Findings findings, Check check, TxnId own) {
    Iterator<Intent> intents =
        check.span().isPoint()
            ? pointIntent(check.span().start()).iterator()
            : scene.state().intents(check.span(), false).iterator();
    while (intents.hasNext()) {
      Intent intent = intents.next();
      // Only reads settle what they meet.
      findings.decidedHere.clear();
      if (intent.txn().id().equals(own) || intent.preparedAt() > findings.readAt) {
        continue;
      }
      Verdict verdict = verdict(findings, intent, findings.readAt);
      if (verdict == null) {
        findings.blockedBy(intent);
      } else if (verdict instanceof Verdict.Committed committed
          && committed.at() > check.from()
          && committed.at() <= findings.readAt) {
        return new Response.Changed(intent.key(), committed.at(), intent.txn());
      }
    }
    return null;
  }

  private List<Intent> pointIntent(Key key) {
    Intent intent = scene.state().intent(key);
    return intent == null ? List.of() : List.of(intent);
  }
}
