package io.halcyon.raftstorage.ratis.internal;

import static io.halcyon.raftstorage.ratis.internal.RatisPackages.LOG;
import static io.halcyon.raftstorage.ratis.internal.RatisPackages.SERVER;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Every method that Halcyon calls or intercepts although Ratis does not export it. {@link
/// RatisInternals#verify} checks them all.
enum PrivateMethod {
  STATE_UPDATER(SERVER + "ServerState", "getStateMachineUpdater", SERVER + "StateMachineUpdater"),
  STATE_UPDATE_CONFIGURATION(
      SERVER + "ServerState", "updateConfiguration", "void", "java.util.List"),
  ROLE_LEADER_STATE(
      SERVER + "RoleInfo", "getLeaderState", "java.util.Optional<" + SERVER + "LeaderStateImpl>"),
  ELECTION_BEGIN(
      SERVER + "LeaderElection$ServerInterface",
      "initElection",
      SERVER + "LeaderElection$ConfAndTerm",
      SERVER + "LeaderElection$Phase"),
  ELECTION_WON(SERVER + "LeaderElection$ServerInterface", "changeToLeader", "void"),
  ELECTION_LOST(
      SERVER + "LeaderElection$ServerInterface",
      "rejected",
      "void",
      "long",
      SERVER + "LeaderElection$ResultAndTerm"),
  FOLLOWER_CATCH_UP(SERVER + "FollowerInfoImpl", "catchUp", "void"),
  WORKER_EVICTABLE_INDEX(LOG + "SegmentedRaftLogWorker", "getSafeCacheEvictIndex", "long"),
  SEGMENT_EVICT(LOG + "LogSegment", "evictCache", "void"),
  SEGMENT_ENTRY_COUNT(LOG + "LogSegment", "numOfEntries", "int"),
  SEGMENT_FIRST_INDEX(LOG + "LogSegment", "getStartIndex", "long");

  @SuppressWarnings("ImmutableEnumChecker") // a record of strings
  private final Declaration declaration;

  @SuppressWarnings("ImmutableEnumChecker") // not changed after it is made accessible
  private final @Nullable Method method;

  PrivateMethod(String owner, String name, String returnType, String... parameters) {
    this.declaration = new Declaration(owner, name, returnType);
    this.method = declaration.findMethod(parameters);
  }

  boolean exists() {
    return method != null;
  }

  boolean is(Method called) {
    return called.equals(method);
  }

  /// Calls a method that returns a value.
  Object get(Object owner) {
    return Objects.requireNonNull(invoke(owner));
  }

  /// Calls a method that returns nothing.
  void run(Object owner) {
    var _ = invoke(owner);
  }

  /// Calls a method that returns nothing and can fail.
  ///
  /// @throws IOException with whatever the method has thrown
  void run(Object owner, Object argument) throws IOException {
    try {
      var _ = Objects.requireNonNull(method).invoke(owner, argument);
    } catch (InvocationTargetException e) {
      throw new IOException(this + " failed", e.getCause());
    } catch (IllegalAccessException e) {
      throw new LinkageError("cannot call " + this, e);
    }
  }

  private @Nullable Object invoke(Object owner) {
    try {
      return Objects.requireNonNull(method).invoke(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot call " + this, e);
    }
  }

  @Override
  public String toString() {
    return declaration + "()";
  }
}
