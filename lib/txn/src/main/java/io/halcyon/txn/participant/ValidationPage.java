package io.halcyon.txn.participant;

import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A bounded part of a validation. It uses only the shard state, so it can run within a step or on
/// a snapshot.
record ValidationPage(TxnId own, long upTo, List<PushResult> known, List<Item> items) {
  /// A span that must be unchanged above `from`.
  ///
  /// @param intents the part of the span that may hold other transactions' intents
  record Item(Span span, long from, @Nullable Span intents) {}

  /// @param finished the number of items found unchanged
  /// @param rest the remainder of the next item; null if that item was not started
  /// @param failure `Changed` or `Blocked`, in which case the page has made no progress
  record Result(int finished, @Nullable Span rest, @Nullable Response failure) {
    static Result failed(Response failure) {
      return new Result(0, null, failure);
    }
  }

  Result run(ShardState state) {
    IntentVisibility visibility = new IntentVisibility(state, own, upTo, known);
    int finished = 0;
    Span rest = null;
    while (finished < items.size() && rest == null) {
      Item item = items.get(finished);
      Result one =
          item.span().isPoint() ? point(state, visibility, item) : range(state, visibility, item);
      if (one.failure() != null) {
        return one;
      }
      finished += one.finished();
      rest = one.rest();
    }
    Response blocked = visibility.blocked();
    return blocked == null ? new Result(finished, rest, null) : Result.failed(blocked);
  }

  private Result point(ShardState state, IntentVisibility visibility, Item item) {
    Key key = item.span().start();
    long last = state.lastWriteAfter(key, item.from());
    if (last > upTo) {
      last = state.at(key, upTo, item.intents() != null).timestamp();
    }
    if (last > item.from()) {
      return Result.failed(new Response.Changed(key, last, null));
    }
    Intent intent = item.intents() == null ? null : state.intent(key);
    return byIntents(visibility, item, intent == null ? List.of() : List.of(intent), null);
  }

  private Result range(ShardState state, IntentVisibility visibility, Item item) {
    Span span = item.span();
    int keysMax = state.limits().pageKeys();
    ShardState.Changes changes = state.changed(span, item.from(), upTo, keysMax);
    if (changes.found()) {
      return Result.failed(new Response.Changed(span.start(), upTo, null));
    }
    Span rest = changes.rest();
    Span withIntents = Span.intersection(item.intents(), rest == null ? span : span.without(rest));
    if (withIntents == null) {
      return byIntents(visibility, item, List.of(), rest);
    }
    IntentPage page = IntentPage.read(state.intents(withIntents, false), keysMax);
    Key resume = page.resume();
    return byIntents(
        visibility, item, page.intents(), resume == null ? rest : new Span(resume, span.end()));
  }

  private static Result byIntents(
      IntentVisibility visibility, Item item, List<Intent> intents, @Nullable Span rest) {
    for (Intent intent : intents) {
      long committedAt = visibility.visibleAt(intent);
      if (committedAt > item.from()) {
        return Result.failed(new Response.Changed(intent.key(), committedAt, intent.txn()));
      }
    }
    return new Result(rest == null ? 1 : 0, rest, null);
  }
}
