package io.halcyon.raftstorage.ratis.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.util.AwaitForSignal;

/// Looks into a running division, and injects faults, through private members that only tests use.
public final class RatisProbe {
  private RatisProbe() {}

  public static Thread applyThread(RaftServer.Division division) {
    return (Thread) field(ApplyThread.updater(division), "updater");
  }

  /// Returns the signal on which the apply thread waits for commits.
  public static AwaitForSignal applySignal(RaftServer.Division division) {
    return (AwaitForSignal) PrivateField.UPDATER_SIGNAL.get(ApplyThread.updater(division));
  }

  /// Makes the apply thread continue after `index`.
  public static void setAppliedIndex(RaftServer.Division division, long index) {
    ((RaftLogIndex) field(ApplyThread.updater(division), "appliedIndex"))
        .setUnconditionally(index, _ -> {});
  }

  /// Makes the apply thread fail after its current entry, by a reload without a checkpoint.
  public static void failApplyThread(RaftServer.Division division) {
    Object updater = ApplyThread.updater(division);
    try {
      method(updater, "reloadStateMachine").invoke(updater);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  /// Returns whether the thread that evicts a log's cache has been told to end.
  public static boolean evictionClosed(RaftLog log) {
    return ((AtomicReference<?>) field(PrivateField.LOG_EVICTION.get(log), "daemon")).get() == null;
  }

  /// Makes a leader's requests for an election complete before it goes on, as fast ones do.
  ///
  /// @return what undoes this
  public static AutoCloseable callPeersInline(RaftServer.Division division)
      throws ReflectiveOperationException {
    Field executor = division.getClass().getDeclaredField("serverExecutor");
    executor.setAccessible(true);
    Object pool = executor.get(division);
    executor.set(division, MoreExecutors.newDirectExecutorService());
    return () -> executor.set(division, pool);
  }

  /// Returns the segment that holds an entry. Ratis reads its file under the object's monitor.
  public static Object segment(RaftLog log, long index) {
    Object cache = PrivateField.LOG_CACHE.get(log);
    try {
      return method(cache, "getSegment", long.class).invoke(cache, index);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  /// Drops a segment's entries from the heap, so that Ratis must read its file.
  public static void evict(Object segment) {
    try {
      method(segment, "evictCache").invoke(segment);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  public static void evictClosedSegments(RaftLog log) {
    Object closed = field(PrivateField.LOG_CACHE.get(log), "closedSegments");
    ((List<?>) field(closed, "segments")).forEach(RatisProbe::evict);
  }

  private static Method method(Object owner, String name, Class<?>... parameters)
      throws NoSuchMethodException {
    Method method = owner.getClass().getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }

  private static Object field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.toString(), e);
    }
  }
}
