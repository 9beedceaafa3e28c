package io.halcyon.router.feed;

import com.google.protobuf.ByteString;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.internal.v1.FeedPosition;

/// A table or key prefix that a change feed follows.
sealed interface Source {
  /// Returns whether the existing data must still be scanned, as of the feed's timestamp.
  boolean unread();

  Source read(boolean isRead);

  /// A table.
  ///
  /// @param name the name in the request; the table may have been renamed since
  /// @param gone whether it was dropped
  record Table(int id, String name, boolean unread, boolean gone) implements Source {
    @Override
    public Table read(boolean isRead) {
      return new Table(id, name, !isRead, gone);
    }

    /// Returns a leaf partition that is followed because an ancestor was requested.
    static Table ofPartition(int id, boolean unread) {
      return new Table(id, "", unread, false);
    }

    /// Returns whether it is followed only as a partition of another.
    boolean implied() {
      return name.isEmpty();
    }

    Table dropped() {
      return new Table(id, name, false, true);
    }

    FeedPosition.Table position() {
      return FeedPosition.Table.newBuilder()
          .setId(id)
          .setName(name)
          .setUnread(unread)
          .setGone(gone)
          .build();
    }
  }

  /// The key-value pairs with a common key prefix.
  ///
  /// @param key the prefix as a user key
  record Pairs(ByteString key, boolean unread) implements Source {
    @Override
    public Pairs read(boolean isRead) {
      return new Pairs(key, !isRead);
    }

    ByteString stored() {
      return ByteString.copyFrom(StoredKey.kv(key.toByteArray()));
    }

    FeedPosition.Prefix position() {
      return FeedPosition.Prefix.newBuilder().setKey(key).setUnread(unread).build();
    }
  }
}
