package io.halcyon.txn.participant;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/// Processes stored intents in the background, one page at a time so that calls can run in between.
/// It first indexes the intents of earlier terms. It then resolves the intents of each bulk
/// transaction whose outcome is known. Its position belongs to no call, so no timeout resets it.
final class IntentPager {
  private final ParticipantContext context;
  private final IntentIndex index;
  private final Resolver resolver;
  private final int pageKeys;
  private boolean begun;
  private boolean running;
  private boolean stalled;
  private long pages;

  IntentPager(ParticipantContext context, Resolver resolver) {
    this.context = context;
    this.index = context.intents();
    this.resolver = resolver;
    this.pageKeys = context.state().limits().pageKeys();
  }

  /// Indexes the first page in the term's first step if that page is in memory. Usually there are
  /// no further pages.
  void begin(ParticipantStep step) {
    if (begun) {
      return;
    }
    begun = true;
    try {
      IntentPage page =
          IntentPage.read(
              context.state().stored(), Objects.requireNonNull(index.unscanned()), pageKeys);
      index.scanned(page.intents(), page.resume(), step.millis());
    } catch (WouldBlockException _) {
      advance(step);
    }
  }

  /// Allows a retry after the last page made no progress.
  void wake() {
    stalled = false;
  }

  /// Starts the next page, unless one is in progress.
  void advance(ParticipantStep step) {
    if (running || stalled || (index.unscanned() == null && index.resolving().isEmpty())) {
      return;
    }
    Span unscanned = index.unscanned();
    if (unscanned != null) {
      read(
          step,
          unscanned,
          (later, page) -> {
            running = false;
            index.scanned(page.intents(), page.resume(), later.millis());
          });
      return;
    }
    List<IntentIndex.Entry> due = Lists.filter(index.resolving(), entry -> entry.preparing == 0);
    if (!due.isEmpty()) {
      IntentIndex.Entry entry = due.get((int) (pages++ % due.size()));
      long added = entry.added;
      read(step, entry.spans.first(), (later, page) -> resolve(later, entry, added, page));
    }
  }

  private void read(ParticipantStep step, Span span, BiConsumer<ParticipantStep, IntentPage> then) {
    running = true;
    index.watch();
    AsyncRead.start(
        step,
        state -> IntentPage.read(state, span, pageKeys),
        (later, page) ->
            then.accept(later, new IntentPage(index.stillPresent(page.intents()), page.resume())));
  }

  /// @param added the entry's count before the page was read; if it grows, the page may lack
  ///   intents
  private void resolve(ParticipantStep step, IntentIndex.Entry entry, long added, IntentPage page) {
    List<Intent> own =
        Lists.filter(page.intents(), intent -> intent.txn().id().equals(entry.txn.id()));
    List<Intent> free = new ArrayList<>();
    List<Intent> busy = new ArrayList<>();
    own.forEach(intent -> (context.inFlight().isBusy(intent.key()) ? busy : free).add(intent));
    // A resolution that another call has proposed may still fail to apply.
    Key resume = busy.isEmpty() ? page.resume() : busy.getFirst().key();
    InFlightProposals.CompletionCallback done =
        (_, applied) -> {
          running = false;
          stalled = !applied || (free.isEmpty() && !busy.isEmpty());
          if (applied && entry.added == added) {
            index.swept(entry, resume);
          }
        };
    if (free.isEmpty()) {
      done.onCompleted(step, true);
    } else {
      resolver.resolvePage(step, entry.txn, Objects.requireNonNull(entry.outcome), free, done);
    }
  }
}
