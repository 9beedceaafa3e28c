package io.halcyon.sql.notify;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageWrites;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The storage format of notifications. A transaction writes its own notifications as one row, or
/// as several if they are large. Its commit timestamp orders them.
///
/// Keys: `table 1 | index 11 | 0 (4) | transaction (8) | part (4)`. The first column decides the
/// shard, so all rows are on one shard. That orders them without waiting for other shards. It is
/// the catalog's shard only by chance.
///
/// Values: `format 1 (1)`, then for each notification `process id (4) | channel | payload`, each
/// string preceded by its length as a varint. In databases other than the first, values begin with
/// `format 2 (1) | database (4)`. Stateless.
public final class NotificationStore {
  private static final int OF_FIRST = 1;
  private static final int OF_OTHER = 2;

  /// A new row is started when the current one exceeds this size.
  private static final int ROW_BYTES = 128 * 1024;

  /// Rows are read right after they are written, and later serve only for debugging. A router that
  /// was disconnected still reads expired rows from the MVCC history, as change feeds do.
  private static final Duration TTL = Duration.ofMinutes(2);

  private NotificationStore() {}

  /// Writes the notifications of a transaction that is about to commit; an empty row if there are
  /// none.
  ///
  /// A transaction commits at the lowest timestamp that its reads and writes allow, which may be
  /// below commits that clients have already seen. So a separate transaction reads the key first.
  /// The write must be above that read, which puts the commit above everything acknowledged so far.
  static void write(
      Storage storage,
      StorageWrites transaction,
      int database,
      Collection<Notification> notifications) {
    long id = Randomness.identity();
    var _ = readAt(storage, key(id, 0));
    int part = 0;
    ByteSink row = new ByteSink();
    begin(row, database);
    for (Notification notification : notifications) {
      if (row.length() > ROW_BYTES) {
        transaction.putWithTtl(key(id, part++), row.toBytes(), TTL);
        row.reset();
        begin(row, database);
      }
      row.fixed32(notification.processId());
      text(notification.channel(), row);
      text(notification.payload(), row);
    }
    transaction.putWithTtl(key(id, part), row.toBytes(), TTL);
  }

  private static void begin(ByteSink row, int database) {
    if (database == DatabaseDescriptor.FIRST_ID) {
      row.octet(OF_FIRST);
    } else {
      row.octet(OF_OTHER);
      row.fixed32(database);
    }
  }

  private static void text(String text, ByteSink row) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    row.unsigned(bytes.length);
    row.bytes(bytes);
  }

  /// Decodes a row. A row in the unknown format of a later release yields no notifications.
  public static List<Notification> read(byte[] value) {
    ByteSource row = new ByteSource(value);
    List<Notification> notifications = new ArrayList<>();
    int format = row.remaining() == 0 ? 0 : row.octet();
    if (format != OF_FIRST && format != OF_OTHER) {
      return notifications;
    }
    int database = format == OF_FIRST ? DatabaseDescriptor.FIRST_ID : row.fixed32();
    while (row.remaining() > 0) {
      int processId = row.fixed32();
      String channel = text(row);
      notifications.add(new Notification(database, processId, channel, text(row)));
    }
    return notifications;
  }

  private static String text(ByteSource row) {
    return row.slice((int) row.unsigned()).utf8();
  }

  /// Returns the common prefix of the stored keys of all rows.
  public static byte[] prefix() {
    return columns().toBytes();
  }

  /// Returns a stored key that is on the notifications' shard but belongs to no row.
  public static byte[] shardKey() {
    return key(0, -1);
  }

  /// Returns a timestamp below the rows of all transactions that have not begun to commit. Blocks.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if the shard does not respond
  public static long now(Storage storage) {
    return readAt(storage, shardKey());
  }

  private static long readAt(Storage storage, byte[] key) {
    return storage.readSnapshot(transaction -> {
      var _ = transaction.getValidated(key);
      return transaction.readTimestamp();
    });
  }

  private static KeyEncoder columns() {
    return CatalogIndex.NOTIFICATIONS.key().appendInt4(0, KeyOrder.ASC_NULLS_LAST);
  }

  private static byte[] key(long transaction, int part) {
    int first = prefix().length - new KeyEncoder().tablePrefix(0, 0).length();
    return columns()
        .appendInt8(transaction, KeyOrder.ASC_NULLS_LAST)
        .appendInt4(part, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, first)
        .toBytes();
  }
}
