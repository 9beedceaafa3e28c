package io.halcyon.sql.notify;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What one session notifies, and the channels that it listens to. Both take effect with its
/// transaction, and are stored by it: the timestamp of the commit says which notifications are
/// before a `LISTEN` and which behind it.
///
/// | the transaction | then |
/// |---|---|
/// | writes, or might have | a row more is part of it |
/// | is read-only, or nothing but `NOTIFY` and `LISTEN` | a transaction of its own has the row, behind it |
/// | has only `UNLISTEN` | nothing is stored |
///
/// Owned by the session's thread.
public final class SessionNotifications implements AutoCloseable {
  private static final int CHANNEL_BYTES_MAX = 63;
  private static final int PAYLOAD_BYTES_MAX = 7_999;
  private static final int TRIES = 10;

  private final Storage storage;
  private final NotificationFeed feed;
  private final int database;
  private final long bytesMax;
  private @Nullable Listener listener;
  private boolean followed;
  private Set<String> channels = new LinkedHashSet<>();

  // Of the transaction under way.
  private final LinkedHashSet<Notification> notified = new LinkedHashSet<>();
  private final List<Change> changes = new ArrayList<>();
  private final Savepoints<Savepoint> savepoints = new Savepoints<>();
  private long bytes;

  // Of the commit under way.
  private Set<String> wanted = Set.of();
  private boolean carried;

  /// `LISTEN` or `UNLISTEN`.
  ///
  /// @param channel null for all
  private record Change(@Nullable String channel, boolean listens) {}

  private record Savepoint(int notified, int changes) {}

  /// @param database id of the session's
  /// @param bytesMax most that one transaction may notify
  public SessionNotifications(Storage storage, NotificationFeed feed, int database, long bytesMax) {
    this.database = database;
    this.storage = storage;
    this.feed = feed;
    this.bytesMax = bytesMax;
  }

  /// Says who takes what the session is notified of; before that, it cannot listen.
  public void deliverTo(Listener client) {
    listener = client;
  }

  /// Notifies all who listen to a channel, when the transaction commits.
  ///
  /// @throws SqlError 22023 if the channel or the payload is too long
  public void tell(int processId, String channel, String payload) {
    int length = channel.getBytes(StandardCharsets.UTF_8).length;
    if (length == 0) {
      throw invalid("channel name cannot be empty");
    }
    if (length > CHANNEL_BYTES_MAX) {
      throw invalid("channel name too long");
    }
    if (payload.getBytes(StandardCharsets.UTF_8).length > PAYLOAD_BYTES_MAX) {
      throw invalid("payload string too long");
    }
    Notification notification = new Notification(database, processId, channel, payload);
    if (notified.add(notification)) {
      bytes += notification.bytes();
    }
    if (bytes > bytesMax) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "a transaction has too many notifications")
          .withDetail("It may have %d bytes of them.".formatted(bytesMax));
    }
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
  }

  /// Listens to a channel from the transaction's commit on.
  ///
  /// @throws SqlError 0A000 if nobody takes what comes
  public void listen(String channel) {
    if (listener == null) {
      throw SqlError.unsupported("LISTEN over this protocol")
          .withHint(
              "Connect to the router's PostgreSQL port (router.listen.postgres-port) to listen; NOTIFY works here.");
    }
    changes.add(new Change(channel, true));
  }

  /// Listens no more, from the transaction's commit on.
  ///
  /// @param channel null for all
  public void unlisten(@Nullable String channel) {
    changes.add(new Change(channel, false));
  }

  /// Returns the channels that the session listens to.
  public List<String> channels() {
    return List.copyOf(channels);
  }

  /// Returns how full the queue to the client is, from 0 to 1.
  public double usage() {
    return listener == null ? 0 : listener.usage();
  }

  public void savepoint(String name) {
    savepoints.add(name, new Savepoint(notified.size(), changes.size()));
  }

  public void rollbackTo(String name) {
    Savepoint kept = savepoints.backTo(name);
    while (notified.size() > kept.notified()) {
      bytes -= notified.removeLast().bytes();
    }
    changes.subList(kept.changes(), changes.size()).clear();
  }

  public void release(String name) {
    savepoints.release(name);
  }

  /// The transaction is about to commit: what it notifies becomes part of it, if it may write.
  ///
  /// @param transaction null if it has read and written nothing
  /// @throws HalcyonException if nothing can be brought to the session now
  public void committing(@Nullable StorageTransaction transaction, boolean readOnly) {
    if (notified.isEmpty() && changes.isEmpty()) {
      return;
    }
    Set<String> after = new LinkedHashSet<>(channels);
    for (Change change : changes) {
      String channel = change.channel();
      if (channel == null) {
        after.clear();
      } else if (change.listens()) {
        after.add(channel);
      } else {
        after.remove(channel);
      }
    }
    wanted = after;
    Listener client = listener;
    if (client != null && !fresh().isEmpty()) {
      client.expect(fresh());
      if (!followed) {
        feed.follow(client);
        followed = true;
      }
    }
    if (transaction != null && !readOnly && stores()) {
      NotificationStore.write(storage, transaction, database, notified);
      carried = true;
    }
  }

  private Set<String> fresh() {
    Set<String> fresh = new LinkedHashSet<>(wanted);
    fresh.removeAll(channels);
    return fresh;
  }

  private boolean stores() {
    return !notified.isEmpty() || !fresh().isEmpty();
  }

  /// The transaction has committed.
  ///
  /// @param committed its timestamp, if it has written anything
  /// @throws HalcyonException if what was left to be stored behind it is not
  public void committed(long committed) {
    if (notified.isEmpty() && changes.isEmpty()) {
      return;
    }
    long at = carried || !stores() ? committed : store();
    Listener client = listener;
    if (client != null) {
      Set<String> left = new LinkedHashSet<>(channels);
      left.removeAll(wanted);
      client.begin(fresh(), at);
      client.stop(left);
      channels = wanted;
      if (notified.stream().anyMatch(own -> channels.contains(own.channel()))) {
        client.owes(at);
      }
    }
  }

  /// Writes a row by itself. Nobody else writes the same keys, but the ring may change, for one.
  private long store() {
    for (int attempt = 1; ; attempt++) {
      StorageTransaction transaction = storage.begin(TransactionMode.DEFAULT);
      try {
        NotificationStore.write(storage, transaction, database, notified);
        return transaction.commit();
      } catch (HalcyonException e) {
        boolean lost =
            e.failure() instanceof Failure.MustRestart || e.failure() instanceof Failure.Conflicted;
        if (!lost || attempt == TRIES) {
          throw e;
        }
      } finally {
        transaction.rollback();
      }
    }
  }

  /// The transaction has ended, with or without effect.
  public void ended() {
    Listener client = listener;
    if (client != null && !wanted.isEmpty()) {
      client.stop(fresh());
    }
    wanted = Set.of();
    carried = false;
    notified.clear();
    changes.clear();
    savepoints.clear();
    bytes = 0;
    if (channels.isEmpty()) {
      leave();
    }
  }

  private void leave() {
    Listener client = listener;
    if (followed && client != null) {
      followed = false;
      feed.leave(client);
    }
  }

  /// Listens to nothing any more, at once; no transaction is under way.
  public void unlistenAll() {
    Listener client = listener;
    if (client != null) {
      client.stop(channels);
    }
    channels = new LinkedHashSet<>();
    leave();
  }

  @Override
  public void close() {
    unlistenAll();
  }
}
