package io.halcyon.router.feed;

import com.google.protobuf.ByteString;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.internal.v1.FeedPosition;

/// A table or key prefix that a change feed follows.
sealed interface Source {
  /// What a feed must scan before it follows the changes of a source.
  ///
  /// @param since the scan emits the differences from this timestamp; 0 if it emits all data
  /// @param withheld whether the scan waits until the feed's role may read the source
  record Backlog(boolean unread, long since, boolean withheld) {
    static final Backlog NONE = new Backlog(false, 0, false);
    static final Backlog ALL = new Backlog(true, 0, false);

    static Backlog of(boolean unread) {
      return unread ? ALL : NONE;
    }

    static Backlog of(boolean unread, long since, boolean withheld) {
      return unread ? new Backlog(true, since, withheld) : NONE;
    }

    /// Returns a backlog that includes the changes after a timestamp.
    Backlog including(long after) {
      return unread ? this : new Backlog(true, after, false);
    }

    Backlog withheld(boolean now) {
      return of(unread, since, now);
    }
  }

  Backlog backlog();

  Source with(Backlog backlog);

  /// Returns whether data must still be scanned, as of the feed's timestamp or a later one.
  default boolean unread() {
    return backlog().unread();
  }

  default boolean withheld() {
    return backlog().withheld();
  }

  /// Returns whether it is a table that was dropped.
  boolean gone();

  /// A table.
  ///
  /// @param name the name in the request; the table may have been renamed since
  record Table(int id, String name, Backlog backlog, boolean gone) implements Source {
    @Override
    public Table with(Backlog next) {
      return new Table(id, name, next, gone);
    }

    /// Returns a leaf partition that is followed because an ancestor was requested.
    static Table ofPartition(int id, boolean unread) {
      return new Table(id, "", Backlog.of(unread), false);
    }

    /// Returns whether it is followed only as a partition of another.
    boolean implied() {
      return name.isEmpty();
    }

    Table dropped() {
      return new Table(id, name, Backlog.NONE, true);
    }

    static Table of(FeedPosition.Table stored) {
      Backlog backlog = Backlog.of(stored.getUnread(), stored.getSince(), stored.getWithheld());
      Table table = new Table(stored.getId(), stored.getName(), backlog, false);
      return stored.getGone() ? table.dropped() : table;
    }

    FeedPosition.Table position() {
      return FeedPosition.Table.newBuilder()
          .setId(id)
          .setName(name)
          .setUnread(unread())
          .setSince(backlog.since())
          .setWithheld(withheld())
          .setGone(gone)
          .build();
    }
  }

  /// The key-value pairs with a common key prefix.
  ///
  /// @param key the prefix as a user key
  record Pairs(ByteString key, Backlog backlog) implements Source {
    @Override
    public Pairs with(Backlog next) {
      return new Pairs(key, next);
    }

    @Override
    public boolean gone() {
      return false;
    }

    ByteString stored() {
      return ByteString.copyFrom(StoredKey.kv(key.toByteArray()));
    }

    static Pairs of(FeedPosition.Prefix stored) {
      return new Pairs(
          stored.getKey(), Backlog.of(stored.getUnread(), stored.getSince(), stored.getWithheld()));
    }

    FeedPosition.Prefix position() {
      return FeedPosition.Prefix.newBuilder()
          .setKey(key)
          .setUnread(unread())
          .setSince(backlog.since())
          .setWithheld(withheld())
          .build();
    }
  }
}
