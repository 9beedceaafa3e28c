package io.halcyon.cli.migrate.verify;

import io.halcyon.cli.migrate.database.Side;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decodes the publisher's changes between the two sides' snapshots, from version 1 of `pgoutput`
/// (PostgreSQL's manual, "Logical Replication Message Formats"). Not thread-safe.
final class RecentChanges {
  private static final long BYTES_MAX = 128 << 20;
  private static final int BYTES_PER_CHANGE = 160;

  /// @param positions for each column of the stream, its position in the layout, or -1
  private record Relation(String label, @Nullable Layout layout, List<Integer> positions) {}

  private record Tuple(long[] digests, List<@Nullable String> values) {}

  private final Map<String, Layout> layouts = new HashMap<>();
  private final Map<Integer, Relation> relations = new HashMap<>();
  private final Map<String, Map<Long, List<Change>>> changes = new HashMap<>();
  private final Set<String> unusable = new HashSet<>();
  private final Side publisher;
  private final long appliedBeat;
  private long beat = -1;
  private long bytes;

  /// @param appliedBeat a heartbeat that the subscriber's snapshot contains
  RecentChanges(List<Layout> tables, Side publisher, long appliedBeat) {
    tables.forEach(layout -> layouts.put(layout.table().label(), layout));
    this.publisher = publisher;
    this.appliedBeat = appliedBeat;
  }

  /// Returns the last heartbeat that was decoded.
  long beat() {
    return beat;
  }

  /// Returns whether the table was neither truncated nor changed too much to keep track of.
  boolean covers(Layout layout) {
    return !unusable.contains(layout.table().label());
  }

  /// Returns a table's changes in commit order, by key.
  Map<Long, List<Change>> of(Layout layout) {
    return changes.getOrDefault(layout.table().label(), Map.of());
  }

  void decode(ByteBuffer message) {
    char kind = (char) message.get();
    switch (kind) {
      case 'R' -> relation(message);
      case 'I', 'U', 'D' -> rowChange(kind, message);
      case 'T' -> {
        int count = message.getInt();
        message.get();
        for (int i = 0; i < count; i++) {
          unusable.add(Objects.requireNonNull(relations.get(message.getInt())).label());
        }
      }
      default -> {}
    }
  }

  private void relation(ByteBuffer message) {
    int id = message.getInt();
    String label = string(message) + "." + string(message);
    Layout layout = layouts.get(label);
    List<String> names = layout == null ? List.of() : layout.columnNames();
    message.get();
    List<Integer> positions = new ArrayList<>();
    for (int left = message.getShort(); left > 0; left--) {
      message.get();
      positions.add(names.indexOf(string(message)));
      message.getLong();
    }
    relations.put(id, new Relation(label, layout, positions));
  }

  private void rowChange(char kind, ByteBuffer message) {
    Relation relation = Objects.requireNonNull(relations.get(message.getInt()));
    if (relation.label().equals("halcyon_migration.heartbeat")) {
      heartbeat(message);
      return;
    }
    Layout layout = relation.layout();
    if (layout == null || unusable.contains(relation.label())) {
      return;
    }
    Tuple before = message.get() == 'N' ? null : tuple(message, relation, layout, null);
    if (before != null && kind == 'U') {
      message.get();
    }
    Tuple after = kind == 'D' ? null : tuple(message, relation, layout, before);
    if (before != null
        && (after == null
            || !layout.hasKey()
            || layout.keyOf(before.digests()) != layout.keyOf(after.digests()))) {
      add(layout, before, null);
    }
    if (after != null) {
      add(layout, after, after.digests());
    }
  }

  private void heartbeat(ByteBuffer message) {
    if (message.get() == 'N') {
      message.getShort();
      message.get();
      boolean own = text(message).equals(publisher.key());
      message.get();
      beat = own ? Long.parseLong(text(message)) : beat;
    }
  }

  private static Tuple tuple(
      ByteBuffer message, Relation relation, Layout layout, @Nullable Tuple before) {
    long[] digests = new long[layout.width()];
    List<@Nullable String> values = new ArrayList<>();
    for (int i = 0; i < digests.length; i++) {
      values.add(null);
    }
    int count = message.getShort();
    for (int i = 0; i < count; i++) {
      byte form = message.get();
      String value = form == 't' ? text(message) : null;
      int position = relation.positions().get(i);
      if (position >= 0) {
        if (form == 'u' && before != null) {
          value = before.values().get(position);
        }
        values.set(position, value);
        digests[position] =
            form == 'u' && value == null ? Layout.UNCHANGED : layout.digest(position, value);
      }
    }
    return new Tuple(digests, values);
  }

  private void add(Layout layout, Tuple tuple, long @Nullable [] row) {
    String label = layout.table().label();
    boolean applied = beat < appliedBeat;
    String name = applied ? layout.describe(tuple.values()) : "";
    bytes += BYTES_PER_CHANGE + 8L * layout.width() + name.length();
    if (bytes > BYTES_MAX) {
      unusable.add(label);
      return;
    }
    changes
        .computeIfAbsent(label, _ -> new HashMap<>())
        .computeIfAbsent(layout.keyOf(tuple.digests()), _ -> new ArrayList<>(1))
        .add(new Change(row, applied, name));
  }

  private static String text(ByteBuffer message) {
    byte[] bytes = new byte[message.getInt()];
    message.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static String string(ByteBuffer message) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (byte next = message.get(); next != 0; next = message.get()) {
      bytes.write(next);
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
