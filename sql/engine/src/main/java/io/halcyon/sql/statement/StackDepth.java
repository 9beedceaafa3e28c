package io.halcyon.sql.statement;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lets user-defined functions, procedures and triggers nest deeply, and bounds the depth.
///
/// The stack must never overflow within a transaction, which shares queues with other threads, and
/// the stack size of a virtual thread cannot be chosen. So a call that finds the stack too full
/// continues on a new virtual thread, while the calling thread waits for it. Only one of these
/// threads runs at a time, and together they count as the session's thread.
///
/// Owned by one session.
public final class StackDepth {
  private static final int CALLS_MAX = 1_000;

  /// Up to this depth a call does not measure the stack, which takes time.
  private static final int CALLS_UNMEASURED = 2;

  /// A small part of a default stack of 1 MB; the rest is for the statements of the call.
  private static final int FRAMES_PER_THREAD = 1_000;

  private static final int THREADS_MAX = 200;

  private static final List<ThreadLocal<?>> SESSION_LOCALS = new CopyOnWriteArrayList<>();
  private static final ThreadLocal<@Nullable Thread> FIRST_THREAD =
      sessionLocal(new ThreadLocal<>());

  private int calls;
  private int threads;

  /// Makes the value of a thread-local variable follow a session's calls to other threads.
  public static <T> ThreadLocal<@Nullable T> sessionLocal(ThreadLocal<@Nullable T> local) {
    SESSION_LOCALS.add(local);
    return local;
  }

  /// Returns the thread on whose behalf the current one runs; usually the current thread itself.
  public static Thread sessionThread() {
    return Objects.requireNonNullElse(FIRST_THREAD.get(), Thread.currentThread());
  }

  /// Runs the body of a function or a procedure.
  ///
  /// @throws SqlError 54001 if the calls are nested too deeply
  public <R extends @Nullable Object> R call(Supplier<R> body) {
    if (calls == CALLS_MAX) {
      throw tooDeep();
    }
    calls++;
    try {
      return calls > CALLS_UNMEASURED
              && StackWalker.getInstance().walk(Stream::count) > FRAMES_PER_THREAD
          ? this.<R>onNewThread(body)
          : body.get();
    } finally {
      calls--;
    }
  }

  private static SqlError tooDeep() {
    return SqlError.tooDeep()
        .withHint(
            "Functions, procedures and triggers can be nested %d deep at most."
                .formatted(CALLS_MAX));
  }

  private <R extends @Nullable Object> R onNewThread(Supplier<R> body) {
    if (threads == THREADS_MAX) {
      throw tooDeep();
    }
    FIRST_THREAD.set(sessionThread());
    threads++;
    try {
      return new Continuation<R>(body).runAndWait();
    } finally {
      threads--;
    }
  }

  /// A call on another thread. Session-local values and the interrupt status are copied in both
  /// directions.
  private static final class Continuation<R extends @Nullable Object> {
    private final FutureTask<R> task;
    private List<Runnable> locals = savedLocals();
    private boolean interrupted;

    Continuation(Supplier<R> body) {
      this.task = new FutureTask<R>(body::get);
    }

    R runAndWait() {
      Thread thread = Thread.ofVirtual().name("halcyon-sql-nested-call").start(this::run);
      boolean wasInterrupted = false;
      while (true) {
        try {
          thread.join();
          break;
        } catch (InterruptedException _) {
          wasInterrupted = true;
          thread.interrupt();
        }
      }
      locals.forEach(Runnable::run);
      if (wasInterrupted || interrupted) {
        Thread.currentThread().interrupt();
      }
      if (task.state() == Future.State.SUCCESS) {
        return task.resultNow();
      }
      switch (task.exceptionNow()) {
        case RuntimeException failure -> throw failure;
        case Error failure -> throw failure;
        case Throwable checked -> throw new IllegalStateException(checked);
      }
    }

    private void run() {
      locals.forEach(Runnable::run);
      task.run();
      locals = savedLocals();
      interrupted = Thread.interrupted();
    }

    /// Returns actions that give another thread the current thread's session-local values.
    private static List<Runnable> savedLocals() {
      return Lists.map(SESSION_LOCALS, Continuation::saved);
    }

    private static <T extends @Nullable Object> Runnable saved(ThreadLocal<T> local) {
      T value = local.get();
      return () -> local.set(value);
    }
  }
}
