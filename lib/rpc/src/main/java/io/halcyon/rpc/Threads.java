package io.halcyon.rpc;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;

/// Threads for blocking work: virtual ones from Java 21 on, daemon platform threads before. This
/// module is compiled for Java 17, so it reaches virtual threads by reflection.
public final class Threads {
  private static final boolean VIRTUAL = Runtime.version().feature() >= 21;
  private static final ThreadFactory FACTORY = VIRTUAL ? virtual("halcyon-") : Threads::daemon;

  private Threads() {}

  /// Runs a task on a new thread.
  public static void start(String name, Runnable task) {
    unstarted(name, task).start();
  }

  /// Returns a new thread for a task, for the caller to start.
  public static Thread unstarted(String name, Runnable task) {
    Thread thread = FACTORY.newThread(task);
    thread.setName(name);
    return thread;
  }

  /// Returns an executor that runs each task on a new virtual thread. For servers: needs Java 21.
  ///
  /// @param prefix of the threads' names, which end in a counter
  public static ExecutorService perTask(String prefix) {
    try {
      return (ExecutorService)
          Executors.class
              .getMethod("newThreadPerTaskExecutor", ThreadFactory.class)
              .invoke(null, virtual(prefix));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this Java has no virtual threads", e);
    }
  }

  private static ThreadFactory virtual(String prefix) {
    try {
      Class<?> type = Class.forName("java.lang.Thread$Builder");
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      Object named = type.getMethod("name", String.class, long.class).invoke(builder, prefix, 0L);
      return (ThreadFactory) type.getMethod("factory").invoke(named);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this Java has no virtual threads", e);
    }
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    return thread;
  }
}
