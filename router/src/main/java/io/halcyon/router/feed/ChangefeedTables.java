package io.halcyon.router.feed;

import com.google.protobuf.ByteString;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.FeedEvent;
import io.halcyon.proto.v1.FeedEvent.Operation;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.table.ChangefeedRowDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The tables that a change feed follows, as of the feed's timestamp. Immutable.
final class ChangefeedTables {
  private static final int PREFIX_BYTES = 7;

  private final ChangefeedSchema schema;
  private final Map<Integer, ChangefeedRowDecoder> byId = new HashMap<>();
  private final Map<ByteString, ChangefeedRowDecoder> byPrefix = new HashMap<>();

  ChangefeedTables(ChangefeedSchema schema, Position position) {
    this.schema = schema;
    for (Source.Table source : position.tables()) {
      ChangefeedRowDecoder table = schema.table(source.id());
      if (table != null) {
        byId.put(source.id(), table);
        byPrefix.put(ByteString.copyFrom(table.prefix()), table);
      }
    }
  }

  ChangefeedSchema schema() {
    return schema;
  }

  /// Returns the table with this id; null if it does not exist.
  @Nullable ChangefeedRowDecoder table(int id) {
    return byId.get(id);
  }

  /// Returns the table that a stored key belongs to.
  ChangefeedRowDecoder of(ByteString key) {
    ChangefeedRowDecoder found = byPrefix.get(key.substring(0, Math.min(PREFIX_BYTES, key.size())));
    if (found == null) {
      throw new IllegalArgumentException("a change of a table that is not followed");
    }
    return found;
  }

  /// Returns whether the rows of another catalog version have the same key prefixes.
  boolean hasSamePrefixes(ChangefeedTables other) {
    return byPrefix.keySet().equals(other.byPrefix.keySet());
  }

  /// The effect of a schema change on a feed.
  ///
  /// @param events the events to emit for it
  /// @param position the feed's position, updated for tables that were dropped or must be scanned
  ///   again
  record SchemaChange(List<FeedEvent> events, Position position) {}

  /// Returns the differences from a later catalog version.
  ///
  /// @param finalized whether a position may say that only differences are to be scanned
  SchemaChange diff(ChangefeedSchema next, Position position, long at, boolean finalized) {
    var later = new ChangefeedTables(next, position.withPartitions(next.catalog(), true));
    SchemaChange changed = diff(later, position, at, finalized);
    SchemaChange added = successors(next, changed.position(), at);
    List<FeedEvent> events = new ArrayList<>(changed.events());
    events.addAll(added.events());
    return new SchemaChange(events, added.position());
  }

  /// Adds the tables that have a requested name and are not followed: one that was restored or
  /// created again, or a copy that has replaced a renamed table. Each is reported like a rewrite.
  static SchemaChange successors(ChangefeedSchema schema, Position position, long at) {
    List<FeedEvent> events = new ArrayList<>();
    Position next = position;
    for (String name : position.names()) {
      ChangefeedRowDecoder named = schema.findTable(name);
      if (named != null
          && !Lists.any(next.tables(), each -> !each.gone() && each.id() == named.table().id())) {
        events.add(altered(named, at));
        events.add(event(Operation.TRUNCATE, named, at).build());
        next = next.withSuccessor(name, named.table().id());
      }
    }
    return new SchemaChange(events, next.withPartitions(schema.catalog(), true));
  }

  private SchemaChange diff(ChangefeedTables later, Position position, long at, boolean finalized) {
    List<FeedEvent> events = new ArrayList<>();
    Position next = position;
    for (Source.Table source : position.tables()) {
      ChangefeedRowDecoder before = byId.get(source.id());
      if (before == null) {
        continue;
      }
      ChangefeedRowDecoder after = later.byId.get(source.id());
      if (after == null) {
        events.add(event(Operation.DROP, before, at).build());
        next = next.with(source, source.dropped());
        continue;
      }
      if (!after.name().equals(before.name()) || !after.columns().equals(before.columns())) {
        events.add(altered(after, at));
      }
      if (Arrays.equals(after.prefix(), before.prefix())
          || after.table().isMoveOf(before.table())) {
        continue;
      }
      if (finalized
          && after.isRebuildOf(before)
          && (after.isComparableTo(before) || (!source.unread() && after.hasOnlyRowsOf(before)))) {
        next = next.with(source, source.with(source.backlog().including(at - 1)));
      } else {
        events.add(event(Operation.TRUNCATE, after, at).build());
        next = next.with(source, source.with(Source.Backlog.ALL));
      }
    }
    return new SchemaChange(events, next.withPartitions(later.schema.catalog(), true));
  }

  private static FeedEvent altered(ChangefeedRowDecoder table, long at) {
    return event(Operation.ALTER, table, at)
        .setAfter(ByteString.copyFromUtf8(table.columns()))
        .build();
  }

  private static FeedEvent.Builder event(Operation operation, ChangefeedRowDecoder table, long at) {
    return FeedEvent.newBuilder().setOperation(operation).setTable(table.name()).setTimestamp(at);
  }
}
