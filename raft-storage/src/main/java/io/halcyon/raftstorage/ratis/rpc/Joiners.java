package io.halcyon.raftstorage.ratis.rpc;

import java.lang.reflect.Method;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.leader.LogAppender;

/// Brings the joining of a replica to its end where Ratis 3 does not.
///
/// It takes a replica that came as a learner to be joining for as long as the leader stays, even
/// when it votes. During the next change of members its answers commit nothing; if it is down, no
/// other can join; and when one fails to, it gets no more entries. There is no public way to say
/// otherwise.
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

  /// Ends the joining of an appender's follower if the configuration has it by now.
  static void admit(LogAppender appender) {
    if (joins(appender)
        && appender
                .getServer()
                .getRaftConf()
                .getPeer(appender.getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
            != null) {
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
