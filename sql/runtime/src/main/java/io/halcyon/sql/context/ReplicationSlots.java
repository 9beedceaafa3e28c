package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Lsn;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The logical replication slots of the whole cluster, without privilege checks. Changes take
/// effect at once, outside the caller's transaction. Thread-safe; calls block.
public interface ReplicationSlots {
  /// The instance for use outside a cluster.
  ReplicationSlots NONE = new ReplicationSlots() {};

  /// The only output plugin.
  String PLUGIN = "pgoutput";

  /// `max_replication_slots`: half of the history protections that feeds and slots share.
  int SLOTS_MAX = 50;

  /// @param confirmed the position up to which the client has confirmed the changes
  /// @param lost whether the history after that position is no longer protected
  /// @param expiresMillis when it will be lost unless it advances, since 1970
  record Slot(
      String name,
      int databaseId,
      boolean temporary,
      boolean twoPhase,
      Lsn confirmed,
      boolean lost,
      long expiresMillis,
      @Nullable Reader reader) {}

  /// The session that holds a slot.
  ///
  /// @param startedMillis when the session began, since 1970
  /// @param progress null unless it is streaming
  record Reader(
      int processId,
      String user,
      String application,
      String host,
      long startedMillis,
      @Nullable Progress progress) {
    /// Returns a session that is known only by its id.
    public static Reader of(int processId) {
      return new Reader(processId, "", "", "", 0, null);
    }

    public Reader with(@Nullable Progress other) {
      return new Reader(processId, user, application, host, startedMillis, other);
    }
  }

  /// How far a stream has come. A position that the client has not reported is {@link Lsn#NONE}.
  ///
  /// @param caughtUp whether it has sent everything that was committed before it began
  /// @param replyMillis when the client last reported, since 1970; 0 for never
  record Progress(
      boolean caughtUp, Lsn sent, Lsn written, Lsn flushed, Lsn applied, long replyMillis) {}

  /// A slot to create.
  record Request(String name, String plugin, int databaseId, boolean temporary, boolean twoPhase) {}

  /// A request for a slot's next transactions.
  ///
  /// @param upTo the position below which they have committed
  /// @param messagesMax no further transaction is added once there are this many messages
  /// @param options those of the output plugin
  /// @param confirms whether the slot advances past them
  record Read(
      String name,
      int databaseId,
      Lsn upTo,
      long messagesMax,
      Map<String, String> options,
      boolean confirms) {}

  /// A message of the output plugin.
  record Message(Lsn position, long transactionId, Bytes data) {}

  /// Returns a position above all acknowledged commits.
  default Lsn current() {
    throw unavailable();
  }

  default List<Slot> list() {
    return List.of();
  }

  /// Creates a slot, and returns its position. Every transaction that commits later lies above it.
  ///
  /// @throws SqlError 42710 if the name is taken, 53400 if there are too many slots
  default Lsn create(Request request, int processId) {
    throw unavailable();
  }

  /// @throws SqlError 42704 if there is no such slot, 55006 if another session holds it
  default void drop(String name, int processId) {
    throw unavailable();
  }

  /// Confirms the changes up to a position or the current one, whichever is lower, and returns it.
  ///
  /// @throws SqlError as {@link #drop}; 55000 if the slot is lost or beyond that position
  default Lsn advance(String name, Lsn target, int processId) {
    throw unavailable();
  }

  /// Returns the messages of whole transactions, at most up to the current position.
  ///
  /// @throws SqlError as {@link #drop}; 55000 if the slot is lost, 53200 if they exceed the memory
  ///   of a statement
  default List<Message> read(Read read, SessionContext session) {
    throw unavailable();
  }

  private static SqlError unavailable() {
    return SqlError.unsupported("replication outside of a cluster");
  }
}
