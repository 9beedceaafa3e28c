package io.halcyon.sql.notify;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.NotificationChannels;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SessionReservation;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionRetries;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One session's pending notifications, and the channels that it listens to. `NOTIFY` and `LISTEN`
/// take effect with the transaction, which stores a row for them. The row's commit timestamp orders
/// notifications before or after a `LISTEN`.
///
/// | the transaction | the row |
/// |---|---|
/// | writes, or might have | is part of the transaction |
/// | is read-only, or has only `NOTIFY` and `LISTEN` | is written afterwards, in a separate transaction |
/// | has only `UNLISTEN` | is not written |
///
/// Owned by the session's thread.
public final class SessionNotifications implements NotificationChannels, AutoCloseable {
  private static final int CHANNEL_BYTES_MAX = 63;
  private static final int PAYLOAD_BYTES_MAX = 7_999;
  private static final TransactionRetries RETRIES = TransactionRetries.afterConflicts(10);

  /// How long `UNLISTEN` waits for earlier notifications. It outlasts a failover of their shard.
  private static final Duration UNLISTEN_TIMEOUT = Duration.ofSeconds(30);

  private final Storage storage;
  private final NotificationFeed feed;
  private final int database;
  private final long bytesMax;
  private final SessionReservation reservation;
  private @Nullable Listener listener;
  private boolean subscribed;
  private Set<String> channels = new LinkedHashSet<>();

  // The state of the current transaction.
  private final LinkedHashSet<Notification> notified = new LinkedHashSet<>();
  private final List<Change> changes = new ArrayList<>();
  private final Savepoints<Savepoint> savepoints = new Savepoints<>();

  // The state of the commit in progress: the channels after it, and whether the transaction
  // includes the row.
  private Set<String> wanted = Set.of();
  private boolean storedInTransaction;
  // The timestamp up to which the channels that the commit leaves are still delivered.
  private long lastHeard;

  /// `LISTEN` or `UNLISTEN`.
  ///
  /// @param channel null for all channels
  private record Change(@Nullable String channel, boolean listens) {}

  private record Savepoint(int notified, int changes) {}

  /// @param database the id of the session's database
  /// @param memory holds a transaction's notifications, which may take as much as a statement
  public SessionNotifications(
      Storage storage, NotificationFeed feed, int database, ProcessMemory memory) {
    this.database = database;
    this.storage = storage;
    this.feed = feed;
    this.bytesMax = memory.statementBytesMax();
    this.reservation = memory.newSessionReservation(SessionReservation.Use.NOTIFICATIONS);
  }

  /// Sets the listener that receives the session's notifications. Until then, `LISTEN` fails.
  public void deliverTo(Listener client) {
    listener = client;
  }

  /// Queues a notification, which is sent when the transaction commits.
  ///
  /// @throws SqlError 22023 if the channel or the payload is too long
  @Override
  public void addNotification(int processId, String channel, String payload) {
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
    if (notified.contains(notification)) {
      return;
    }
    long bytes = reservation.bytes() + notification.bytes();
    if (bytes > bytesMax) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "a transaction has too many notifications")
          .withDetail("It may have %d bytes of them.".formatted(bytesMax));
    }
    reservation.resize(bytes);
    notified.add(notification);
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
  }

  /// Listens to a channel once the transaction commits.
  ///
  /// @throws SqlError 0A000 if the protocol cannot deliver notifications
  public void listen(String channel) {
    if (listener == null) {
      throw SqlError.unsupported("LISTEN over this protocol")
          .withHint(
              "Listen on the router's PostgreSQL port (router.listen.postgres-port), or in a gRPC session that accepts notifications; NOTIFY works here.");
    }
    changes.add(new Change(channel, true));
  }

  /// Stops listening once the transaction commits.
  ///
  /// @param channel null for all channels
  public void unlisten(@Nullable String channel) {
    changes.add(new Change(channel, false));
  }

  /// Returns the channels that the session listens to.
  @Override
  public List<String> channels() {
    return List.copyOf(channels);
  }

  /// Returns how full the queue to the client is, from 0 to 1.
  @Override
  public double usage() {
    return listener == null ? 0 : listener.usage();
  }

  public void savepoint(String name) {
    savepoints.add(name, new Savepoint(notified.size(), changes.size()));
  }

  public void rollbackTo(String name) {
    Savepoint kept = savepoints.backTo(name);
    while (notified.size() > kept.notified()) {
      reservation.resize(reservation.bytes() - notified.removeLast().bytes());
    }
    changes.subList(kept.changes(), changes.size()).clear();
  }

  public void release(String name) {
    savepoints.release(name);
  }

  /// Prepares for the commit: adds the notifications to the transaction, if it may write.
  ///
  /// @param transaction null if it has read and written nothing
  /// @throws HalcyonException if the session cannot subscribe to the feed now
  public void beforeCommit(@Nullable StorageTransaction transaction, boolean readOnly) {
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
    lastHeard = after.containsAll(channels) ? 0 : feed.acknowledged();
    Listener client = listener;
    if (client != null && !newChannels().isEmpty()) {
      client.expect(newChannels());
      if (!subscribed) {
        feed.subscribe(client);
        subscribed = true;
      }
    }
    if (transaction != null && !readOnly && needsRow()) {
      NotificationStore.write(storage, transaction, database, notified);
      storedInTransaction = true;
    }
  }

  private Set<String> newChannels() {
    Set<String> fresh = new LinkedHashSet<>(wanted);
    fresh.removeAll(channels);
    return fresh;
  }

  private boolean needsRow() {
    return !notified.isEmpty() || !newChannels().isEmpty();
  }

  /// Applies `LISTEN` and `UNLISTEN` after the commit, and stores the row if the transaction did
  /// not.
  ///
  /// @param committed the commit timestamp, if the transaction wrote anything
  /// @throws HalcyonException if storing the row fails
  public void afterCommit(long committed) {
    if (notified.isEmpty() && changes.isEmpty()) {
      return;
    }
    long at = storedInTransaction || !needsRow() ? committed : store();
    Listener client = listener;
    if (client != null) {
      Set<String> left = new LinkedHashSet<>(channels);
      left.removeAll(wanted);
      client.begin(newChannels(), at);
      client.stopAfter(left, lastHeard, UNLISTEN_TIMEOUT);
      channels = wanted;
      if (notified.stream().anyMatch(own -> channels.contains(own.channel()))) {
        client.expectOwn(at);
      }
    }
  }

  /// Writes the row in a separate transaction. No other transaction writes its keys, but a ring
  /// change, for example, can still force a retry.
  private long store() {
    return RETRIES.run(_ -> {
      StorageTransaction transaction = storage.begin(TransactionMode.DEFAULT);
      try {
        NotificationStore.write(storage, transaction, database, notified);
        return transaction.commit();
      } finally {
        transaction.rollback();
      }
    });
  }

  /// Clears the transaction's state after a commit or rollback.
  public void onTransactionEnd() {
    Listener client = listener;
    if (client != null && !wanted.isEmpty()) {
      client.stop(newChannels());
    }
    wanted = Set.of();
    storedInTransaction = false;
    notified.clear();
    changes.clear();
    savepoints.clear();
    reservation.resize(0);
    if (channels.isEmpty()) {
      unsubscribe();
    }
  }

  private void unsubscribe() {
    Listener client = listener;
    if (subscribed && client != null) {
      subscribed = false;
      feed.unsubscribe(client);
    }
  }

  /// Stops listening to all channels, as a committed `UNLISTEN *`. No transaction may be in
  /// progress.
  public void unlistenAll() {
    if (listener != null && !channels.isEmpty()) {
      listener.stopAfter(channels, feed.acknowledged(), UNLISTEN_TIMEOUT);
    }
    channels = new LinkedHashSet<>();
    unsubscribe();
  }

  @Override
  public void close() {
    reservation.resize(0);
    Listener client = listener;
    if (client != null) {
      client.stop(channels);
    }
    channels = new LinkedHashSet<>();
    unsubscribe();
  }
}
