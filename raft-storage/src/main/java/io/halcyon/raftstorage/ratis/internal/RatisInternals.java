package io.halcyon.raftstorage.ratis.internal;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/// Checks that Ratis has the private members that this package uses, and offers the operations on
/// them that need no state. Call {@link #verify} before anything else in the package.
public final class RatisInternals {
  /// The version for which the workarounds were last reviewed. A test compares it with the build's.
  static final String BUILT_FOR = "3.3.1";

  private static final String VERSION_RESOURCE =
      "/META-INF/maven/org.apache.ratis/ratis-server/pom.properties";

  private RatisInternals() {}

  /// Checks the existence and the type of every member. Another version of Ratis passes if it has
  /// them all.
  ///
  /// @throws HalcyonException with `Internal`, naming both versions and all missing members
  public static void verify() {
    List<String> missing =
        Stream.concat(
                Stream.of(PrivateField.values()).filter(field -> !field.exists()),
                Stream.of(PrivateMethod.values()).filter(method -> !method.exists()))
            .map(Object::toString)
            .toList();
    if (!missing.isEmpty()) {
      throw new HalcyonException(
          new Failure.Internal(
              "Halcyon was built for Apache Ratis %s, but the class path has version %s, which lacks: %s"
                  .formatted(BUILT_FOR, foundVersion(), String.join("; ", missing))));
    }
  }

  /// Returns the version of Ratis on the class path.
  static String foundVersion() {
    var properties = new Properties();
    try (InputStream in = RatisInternals.class.getResourceAsStream(VERSION_RESOURCE)) {
      if (in != null) {
        properties.load(in);
      }
      return properties.getProperty("version", "unknown");
    } catch (IOException e) {
      return "unknown (" + e + ")";
    }
  }

  /// Returns a view of whether a division has finished its start. Any thread may ask it.
  public static BooleanSupplier startCompleted(RaftServer.Division division) {
    return ((AtomicBoolean) PrivateField.DIVISION_STARTED.get(division))::get;
  }

  /// Opens the log of a division that is starting, as Ratis would once the state machine is
  /// initialized. Nothing is appended to it before the start has completed.
  public static RaftLog openLog(RaftServer.Division division) {
    var log = (Supplier<?>) PrivateField.STATE_LOG.get(PrivateField.DIVISION_STATE.get(division));
    return (RaftLog) log.get();
  }

  /// Replaces a follower's configurations from an entry's index on by that entry's, in memory.
  public static void setConfiguration(RaftServer.Division division, LogEntryProto entry)
      throws IOException {
    PrivateMethod.STATE_UPDATE_CONFIGURATION.run(
        PrivateField.DIVISION_STATE.get(division), List.of(entry));
  }

  /// Ends a follower's bootstrapping, however far behind it is.
  public static void markCaughtUp(FollowerInfo follower) {
    PrivateMethod.FOLLOWER_CATCH_UP.run(follower);
  }

  /// Makes a leader know as little of a follower's log as at the start of its term. Ratis only ever
  /// raises a match index.
  public static void forgetMatchIndex(FollowerInfo follower) {
    var _ =
        ((RaftLogIndex) PrivateField.FOLLOWER_MATCH_INDEX.get(follower))
            .setUnconditionally(RaftLog.INVALID_LOG_INDEX, _ -> {});
  }

  /// Makes a storage that has just been opened keep its term and vote in `file`.
  @SuppressWarnings("unchecked") // Ratis reads the reference only as the interface
  public static void replaceMetadataFile(RaftStorage storage, RaftStorageMetadataFile file) {
    Object holder = PrivateField.STORAGE_META_FILE.get(storage);
    ((AtomicReference<RaftStorageMetadataFile>) PrivateField.META_FILE_REFERENCE.get(holder))
        .set(file);
  }
}
