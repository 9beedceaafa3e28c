package io.halcyon.txn.participant;

import io.halcyon.txn.record.Span;
import java.util.Objects;

/// Adds stored intents to the {@link IntentIndex} in the background, one page at a time so that
/// calls can run in between.
final class IntentLoader {
  private final ShardState stored;
  private final IntentIndex index;
  private boolean begun;
  private boolean running;

  IntentLoader(ParticipantContext context) {
    this.stored = context.state().stored();
    this.index = context.intents();
  }

  /// Indexes all batches in the term's first step, and the first page of other intents if that page
  /// is in memory. Usually there are no further pages.
  void begin(ParticipantStep step) {
    if (begun) {
      return;
    }
    begun = true;
    index.loaded(stored.batches(), step.millis());
    Span span = Objects.requireNonNull(index.beginScan());
    try {
      index.scanned(span, page(stored, span), step.millis());
    } catch (WouldBlockException _) {
      advance(step);
    }
  }

  /// Starts the next page, unless one is in progress.
  void advance(ParticipantStep step) {
    Span span = running ? null : index.beginScan();
    if (span == null) {
      return;
    }
    running = true;
    AsyncRead.start(
        step,
        snapshot -> page(snapshot, span),
        (later, page) -> {
          running = false;
          index.scanned(span, page, later.millis());
        });
  }

  private IntentPage page(ShardState state, Span span) {
    return IntentPage.read(state.unbatchedIntents(span), stored.limits().pageKeys());
  }
}
