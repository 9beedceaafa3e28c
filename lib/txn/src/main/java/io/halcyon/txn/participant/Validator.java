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
    void unchanged(Turn turn);

    /// The validation has failed, and the call has already received the failure.
    default void failed(Turn turn) {}
  }

  private record Name(TxnId txn, List<Check> checks) {}

  private record Waiter(Call call, Listener listener) {}

  private static final class Validation {
    private final Name name;
    private final long upTo;
    private final List<Waiter> waiters = new ArrayList<>(1);
    private List<Verdict> known = List.of();
    private int pages;
    private int next;
    // The remainder of the next check; null if that check was not started.
    private @Nullable Span rest;
    private Response.@Nullable Changed changed;
    private long usedMillis;

    Validation(Name name, long upTo) {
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

  private final Scene scene;
  private final Map<Name, Validation> running = new HashMap<>();
  private final Map<Name, Validation> idle = new LinkedHashMap<>();

  Validator(Scene scene) {
    this.scene = scene;
  }

  /// Validates the checks up to `upTo`. On failure, responds to the call with `LockLost`, `Changed`
  /// or `Blocked`.
  ///
  /// @return whether the validation continues asynchronously and will call the listener later
  boolean validate(Turn turn, Call call, Request.Refresh what, Listener listener) {
    Waiter waiter = new Waiter(call, listener);
    for (Check check : what.checks()) {
      Key key = check.span().start();
      if (check.grant() != 0 && !scene.locks().heldSince(what.txn().owner(), key, check.grant())) {
        tell(turn, waiter, new Response.LockLost(key));
        return false;
      }
    }
    Validation validation = find(what);
    validation.known = what.known();
    scene.intents().learn(what.known());
    validation.waiters.add(waiter);
    if (validation.isOver()) {
      finish(turn, validation, validation.changed);
    } else if (validation.waiters.size() == 1) {
      begin(turn, validation);
    }
    return !validation.waiters.isEmpty();
  }

  private Validation find(Request.Refresh what) {
    Name name =
        new Name(what.txn(), Lists.filter(what.checks(), check -> check.from() < what.upTo()));
    boolean none = name.checks().isEmpty() || (running.isEmpty() && idle.isEmpty());
    Validation earlier = none ? null : running.getOrDefault(name, idle.get(name));
    return earlier != null && earlier.answers(what.upTo())
        ? earlier
        : new Validation(name, what.upTo());
  }

  private void begin(Turn turn, Validation validation) {
    ValidationPage.Result first = inTurn(nextPage(validation));
    if (first == null || !take(turn, validation, first)) {
      idle.remove(validation.name);
      running.put(validation.name, validation);
      goOn(turn, validation);
    }
  }

  /// Returns null if the page needs a snapshot or the disk, or is below the GC horizon.
  private ValidationPage.@Nullable Result inTurn(ValidationPage page) {
    if (Lists.any(
        page.items(), item -> item.intents() != null && scene.intents().isResolving(item.span()))) {
      return null;
    }
    try {
      return page.run(scene.state().stored());
    } catch (WouldBlockException _) {
      return null;
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.OutOfRange) {
        return null;
      }
      throw e;
    }
  }

  private void goOn(Turn turn, Validation validation) {
    AsyncRead.start(
        turn,
        nextPage(validation)::run,
        (later, result) -> {
          if (take(later, validation, result)) {
            keep(later, validation);
          } else {
            goOn(later, validation);
          }
        },
        (later, failure) -> {
          running.remove(validation.name, validation);
          for (Waiter waiter : validation.waiters) {
            later.refuse(waiter.call(), failure);
            waiter.listener().failed(later);
          }
        });
  }

  private ValidationPage nextPage(Validation validation) {
    TxnId own = validation.name.txn();
    List<Check> checks = validation.name.checks();
    int end = Math.min(checks.size(), validation.next + scene.state().limits().inlineKeys());
    List<ValidationPage.Item> items = new ArrayList<>();
    for (Check check : checks.subList(validation.next, end)) {
      Span span = items.isEmpty() && validation.rest != null ? validation.rest : check.span();
      items.add(
          new ValidationPage.Item(
              span, check.from(), scene.intents().narrow(span, validation.upTo, own)));
    }
    return new ValidationPage(
        own, validation.upTo, scene.intents().verdicts(validation.known, validation.upTo), items);
  }

  /// Processes a page's result, and returns whether the waiters have been notified.
  private boolean take(Turn turn, Validation validation, ValidationPage.Result result) {
    validation.pages++;
    Response failure = result.failure();
    if (failure instanceof Response.Changed(Key key, long at, TxnRef by)) {
      validation.changed =
          new Response.Changed(key, at, by == null ? scene.writers().writer(key, at) : by);
      failure = validation.changed;
    } else if (failure == null) {
      validation.next += result.finished();
      validation.rest = result.rest();
      if (!validation.isOver()) {
        return false;
      }
    }
    finish(turn, validation, failure);
    return true;
  }

  private static void finish(Turn turn, Validation validation, @Nullable Response failure) {
    List<Waiter> waiters = List.copyOf(validation.waiters);
    validation.waiters.clear();
    waiters.forEach(waiter -> tell(turn, waiter, failure));
  }

  private static void tell(Turn turn, Waiter waiter, @Nullable Response failure) {
    if (failure == null) {
      waiter.listener().unchanged(turn);
    } else {
      turn.reply(waiter.call(), failure, Reader.shownBy(failure));
      waiter.listener().failed(turn);
    }
  }

  /// Caches the validation, because the response may be lost or late. If the cache is full, evicts
  /// the validation that is cheapest to repeat.
  private void keep(Turn turn, Validation validation) {
    running.remove(validation.name, validation);
    validation.usedMillis = turn.millis();
    idle.put(validation.name, validation);
    if (idle.size() > IDLE_MAX) {
      idle.remove(Collections.min(idle.values(), Comparator.comparingInt(kept -> kept.pages)).name);
    }
  }

  void expire(long nowMillis) {
    idle.values().removeIf(validation -> nowMillis - validation.usedMillis > IDLE_MILLIS);
  }
}
