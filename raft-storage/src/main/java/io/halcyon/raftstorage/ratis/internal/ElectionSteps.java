package io.halcyon.raftstorage.ratis.internal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Orders the steps in which one election changes its replica's term, vote or role
/// (docs/internals/raft-and-ratis.md#order-of-appends-and-votes).
///
/// Ratis's election thread reaches its replica through an adapter, and locks that adapter instead
/// of the replica. This class takes the adapter's place. It runs each such step in turn with the
/// replica's messages and under its lock, and only if the election has not been ended meanwhile.
///
/// Without its workaround for Ratis, these tests fail:
/// - `TermOrderTest#eachPairIsOrderedWhereverTheFirstIsHeld`
/// - `TermOrderTest#theVotesOfOneTermDoNotMakeALeaderOfAnother`
/// - `TermOrderTest#aCandidateDoesNotLeadWhileItsLogIsBeingCut`
public final class ElectionSteps implements InvocationHandler {
  private final RaftServer.Division division;
  private final Executor inOrder;
  private final Runnable beforeLeading;
  private final Object election;
  private final Object adapter;

  private ElectionSteps(
      RaftServer.Division division, Executor inOrder, Runnable beforeLeading, Object election) {
    this.division = division;
    this.inOrder = inOrder;
    this.beforeLeading = beforeLeading;
    this.election = election;
    this.adapter = PrivateField.ELECTION_SERVER.get(election);
  }

  /// Takes effect for the elections that begin from now on. The only thing that an election's
  /// thread does before its first step is to start a timer, so that is where it is intercepted.
  ///
  /// @param inOrder runs a step while the replica handles no message
  /// @param beforeLeading runs on the thread of an election that has been won, and may block
  public static void install(
      RaftServer.Division division, Executor inOrder, Runnable beforeLeading) {
    Object metrics = PrivateField.DIVISION_ELECTION_METRICS.get(division);
    var timer = (Timekeeper) PrivateField.METRICS_ELECTION_TIMER.get(metrics);
    Timekeeper intercepting =
        () -> {
          Object election;
          synchronized (division) {
            election = current(division);
          }
          // Any other election has been ended, and takes no step.
          if (election != null
              && PrivateField.ELECTION_THREAD.get(election).equals(Thread.currentThread())) {
            new ElectionSteps(division, inOrder, beforeLeading, election).intercept();
          }
          return timer.time();
        };
    PrivateField.METRICS_ELECTION_TIMER.set(metrics, intercepting);
  }

  private static @Nullable Object current(RaftServer.Division division) {
    return ((AtomicReference<?>)
            PrivateField.ROLE_ELECTION.get(PrivateField.DIVISION_ROLE.get(division)))
        .get();
  }

  private void intercept() {
    Class<?> type = adapter.getClass();
    PrivateField.ELECTION_SERVER.set(
        election, Proxy.newProxyInstance(type.getClassLoader(), type.getInterfaces(), this));
    // A message that ends the election would wait for this thread, which may wait for its turn.
    ((CompletableFuture<?>) PrivateField.ELECTION_STOPPED.get(election)).complete(null);
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    method.setAccessible(true);
    var call = new FutureTask<@Nullable Object>(() -> method.invoke(adapter, arguments));
    if (PrivateMethod.ELECTION_WON.is(method)) {
      beforeLeading.run();
      inOrder.execute(() -> runIfCurrent(call));
    } else if (PrivateMethod.ELECTION_BEGIN.is(method) || PrivateMethod.ELECTION_LOST.is(method)) {
      inOrder.execute(() -> runIfCurrent(call));
    } else {
      call.run();
    }
    try {
      return call.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof InvocationTargetException thrown
          ? Objects.requireNonNull(thrown.getCause())
          : e;
    }
  }

  /// Ratis ignores the exception of an election that has been ended.
  private void runIfCurrent(FutureTask<?> step) {
    synchronized (division) {
      if (election.equals(current(division))) {
        step.run();
      } else {
        step.cancel(false);
      }
    }
  }
}
