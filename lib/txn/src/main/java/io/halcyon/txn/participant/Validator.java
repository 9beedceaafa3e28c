package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Validates, page by page, that a transaction's reads are unchanged up to a timestamp.
///
/// The caller has admitted a read at that timestamp, so nothing new is written at or below it, and
/// a validated page stays valid. A validation that outlasts its step is therefore cached with its
/// position. A call that is retried after a timeout or a push resumes it.
final class Validator {
  /// These limits apply to cached idle validations. Each running validation has a call.
  private static final int IDLE_MAX = 16;

  private static final long IDLE_MILLIS = 30_000;

  /// Receives the result, in the same step or a later one.
  interface Listener {
    void onUnchanged(ParticipantStep step);

    /// The validation has failed, and the call has already received the failure.
    default void onFailed(ParticipantStep step) {}
  }

  private record ValidationKey(TxnId txn, List<Check> checks) {}

  private record Waiter(Call call, Listener listener) {}

  private static final class Validation {
    private final ValidationKey name;
    private final long upTo;
    private final List<Waiter> waiters = new ArrayList<>(1);
    private List<PushResult> known = List.of();
    private int pages;
    private int next;
    // The remainder of the next check; null if that check was not started.
    private @Nullable Span rest;
    private Response.@Nullable Changed changed;
    private long usedMillis;

    Validation(ValidationKey name, long upTo) {
      this.name = name;
      this.upTo = upTo;
    }

    boolean answers(long wanted) {
      return wanted == upTo || (changed != null && wanted > upTo);
    }

    boolean isOver() {
      return changed != null || next == name.checks().size();
    }
  }

  private final ParticipantContext context;
  private final Map<ValidationKey, Validation> running = new HashMap<>();
  private final Map<ValidationKey, Validation> idle = new LinkedHashMap<>();

  Validator(ParticipantContext context) {
    this.context = context;
  }

  /// Validates the checks up to `upTo`. On failure, responds to the call with `LockLost`, `Changed`
  /// or `Blocked`.
  ///
  /// @return whether the validation continues asynchronously and will call the listener later
  boolean validate(ParticipantStep step, Call call, Request.Refresh what, Listener listener) {
    Waiter waiter = new Waiter(call, listener);
    for (Check check : what.checks()) {
      Key key = check.span().start();
      if (context.hasLostLock(what.txn(), key, check.grant())) {
        notifyWaiter(step, waiter, new Response.LockLost(key));
        return false;
      }
    }
    Validation validation = find(what);
    validation.known = what.known();
    context.intents().recordPushes(what.known());
    validation.waiters.add(waiter);
    if (validation.isOver()) {
      finish(step, validation, validation.changed);
    } else if (validation.waiters.size() == 1) {
      begin(step, validation);
    }
    return !validation.waiters.isEmpty();
  }

  private Validation find(Request.Refresh what) {
    ValidationKey name =
        new ValidationKey(
            what.txn(), Lists.filter(what.checks(), check -> check.from() < what.upTo()));
    boolean none = name.checks().isEmpty() || (running.isEmpty() && idle.isEmpty());
    Validation earlier = none ? null : running.getOrDefault(name, idle.get(name));
    return earlier != null && earlier.answers(what.upTo())
        ? earlier
        : new Validation(name, what.upTo());
  }

  private void begin(ParticipantStep step, Validation validation) {
    ValidationPage.Result first = tryInline(nextPage(validation));
    if (first == null || !onPage(step, validation, first)) {
      idle.remove(validation.name);
      running.put(validation.name, validation);
      continueAsync(step, validation);
    }
  }

  /// Returns null if the page needs a snapshot or the disk, or is below the GC horizon.
  private ValidationPage.@Nullable Result tryInline(ValidationPage page) {
    if (Lists.any(
        page.items(),
        item -> item.intents() != null && context.intents().isResolving(item.span()))) {
      return null;
    }
    try {
      return page.run(context.state().stored());
    } catch (WouldBlockException _) {
      return null;
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.OutOfRange) {
        return null;
      }
      throw e;
    }
  }

  private void continueAsync(ParticipantStep step, Validation validation) {
    AsyncRead.start(
        step,
        nextPage(validation)::run,
        (later, result) -> {
          if (onPage(later, validation, result)) {
            cacheIdle(later, validation);
          } else {
            continueAsync(later, validation);
          }
        },
        (later, failure) -> {
          running.remove(validation.name, validation);
          for (Waiter waiter : validation.waiters) {
            later.refuse(waiter.call(), failure);
            waiter.listener().onFailed(later);
          }
        });
  }

  private ValidationPage nextPage(Validation validation) {
    TxnId own = validation.name.txn();
    List<Check> checks = validation.name.checks();
    int end = Math.min(checks.size(), validation.next + context.state().limits().inlineKeys());
    List<ValidationPage.Item> items = new ArrayList<>();
    for (Check check : checks.subList(validation.next, end)) {
      Span span = items.isEmpty() && validation.rest != null ? validation.rest : check.span();
      items.add(
          new ValidationPage.Item(
              span, check.from(), context.intents().narrow(span, validation.upTo, own)));
    }
    return new ValidationPage(
        own,
        validation.upTo,
        context.intents().pushResults(validation.known, validation.upTo),
        items);
  }

  /// Processes a page's result, and returns whether the waiters have been notified.
  private boolean onPage(
      ParticipantStep step, Validation validation, ValidationPage.Result result) {
    validation.pages++;
    Response failure = result.failure();
    if (failure instanceof Response.Changed(Key key, long at, TxnRef by)) {
      validation.changed =
          new Response.Changed(key, at, by == null ? context.writers().writer(key, at) : by);
      failure = validation.changed;
    } else if (failure == null) {
      validation.next += result.finished();
      validation.rest = result.rest();
      if (!validation.isOver()) {
        return false;
      }
    }
    finish(step, validation, failure);
    return true;
  }

  private static void finish(
      ParticipantStep step, Validation validation, @Nullable Response failure) {
    List<Waiter> waiters = List.copyOf(validation.waiters);
    validation.waiters.clear();
    waiters.forEach(waiter -> notifyWaiter(step, waiter, failure));
  }

  private static void notifyWaiter(
      ParticipantStep step, Waiter waiter, @Nullable Response failure) {
    if (failure == null) {
      waiter.listener().onUnchanged(step);
    } else {
      step.reply(waiter.call(), failure, Reader.exposedTimestamp(failure));
      waiter.listener().onFailed(step);
    }
  }

  /// Caches the validation, because the response may be lost or late. If the cache is full, evicts
  /// the validation that is cheapest to repeat.
  private void cacheIdle(ParticipantStep step, Validation validation) {
    running.remove(validation.name, validation);
    validation.usedMillis = step.millis();
    idle.put(validation.name, validation);
    if (idle.size() > IDLE_MAX) {
      idle.remove(Collections.min(idle.values(), Comparator.comparingInt(kept -> kept.pages)).name);
    }
  }

  void expire(long nowMillis) {
    idle.values().removeIf(validation -> nowMillis - validation.usedMillis > IDLE_MILLIS);
  }
}
