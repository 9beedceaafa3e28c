package io.halcyon.raftstorage.ratis.rpc;

import java.lang.reflect.Method;
import java.util.concurrent.Executor;
import org.apache.ratis.server.leader.LogAppender;

/// Brings the joining of a replica to its end as soon as that has answered.
///
/// Ratis would add even a learner only when it has caught up, which takes hours for a large store,
/// and refuse meanwhile to change other members or to hand the group over. After that it would take
/// it to be joining for as long as the leader stays, even when it votes. There is no public way to
/// say otherwise. Whether a learner may vote is for our callers to judge.
///
/// And it looks whether a joiner has fallen silent only when that answers, or when the leader has
/// nothing else to do. A busy leader would refuse all other changes of its members for good.
final class Joiners {
  private static final Method CATCH_UP = catchUp();

  private Joiners() {}

  private static Method catchUp() {
    try {
      Method method =
          Class.forName("org.apache.ratis.server.impl.FollowerInfoImpl")
              .getDeclaredMethod("catchUp");
      method.setAccessible(true);
      return method;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this is not the Ratis that Halcyon was built for", e);
    }
  }

  /// Ends the joining of an appender's follower, which has answered.
  ///
  /// @param blocking where to wait for the group's lock
  static void admit(LogAppender appender, Executor blocking) {
    if (joins(appender)) {
      blocking.execute(() -> admitNow(appender));
    }
  }

  /// The look can be asked for only while the follower joins, and must find that it does no more:
  /// the leader's thread takes it under the same lock.
  private static void admitNow(LogAppender appender) {
    synchronized (appender.getServer()) {
      if (!appender.isRunning()) {
        return;
      }
      check(appender);
      try {
        CATCH_UP.invoke(appender.getFollower());
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("this is not the Ratis that Halcyon was built for", e);
      }
    }
  }

  /// Has the leader look at an appender's follower if that is joining; called periodically.
  static void check(LogAppender appender) {
    if (joins(appender)) {
      appender.getLeaderState().onFollowerSuccessAppendEntries(appender.getFollower());
    }
  }

  private static boolean joins(LogAppender appender) {
    return appender.getLeaderState().isFollowerBootstrapping(appender.getFollower());
  }
}
