package io.halcyon.cli.migrate.verify;

import io.halcyon.cli.migrate.database.Side;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the two snapshots hold under one key. Not thread-safe.
final class KeyState {
  private String name = "";
  private long @Nullable [] published;
  private long @Nullable [] subscribed;
  private long publishedCount;
  private long subscribedCount;

  void add(boolean onPublisher, long[] row, String rowName) {
    name = rowName;
    if (onPublisher) {
      published = row;
      publishedCount++;
    } else {
      subscribed = row;
      subscribedCount++;
    }
  }

  /// Replays the changes on the publisher's state. The subscriber is right if it has one of the
  /// states after the last change that it must have applied.
  Optional<Difference> difference(Layout layout, List<Change> changes, Side publisher) {
    long[] row = published;
    long count = publishedCount;
    String rowName = name;
    for (Change change : changes) {
      if (!change.applied() && matches(row, count)) {
        return Optional.empty();
      }
      rowName = rowName.isEmpty() ? change.name() : rowName;
      long[] next = change.row();
      if (next == null) {
        count--;
      } else {
        row = merged(count > 0 ? row : null, next);
        count = layout.hasKey() ? 1 : count + 1;
      }
    }
    return matches(row, count)
        ? Optional.empty()
        : Optional.of(
            new Difference(
                layout.table().label(), rowName, problem(layout, row, count, publisher)));
  }

  private static long[] merged(long @Nullable [] old, long[] next) {
    long[] row = next.clone();
    for (int i = 0; i < row.length; i++) {
      if (row[i] == Layout.UNCHANGED) {
        row[i] = old == null ? Layout.UNKNOWN : old[i];
      }
    }
    return row;
  }

  private boolean matches(long @Nullable [] row, long count) {
    return count == subscribedCount && (count == 0 || differingColumns(row).isEmpty());
  }

  private List<Integer> differingColumns(long @Nullable [] row) {
    List<Integer> columns = new ArrayList<>();
    if (row != null && subscribed != null) {
      for (int i = 0; i < row.length; i++) {
        if (row[i] != Layout.UNKNOWN && row[i] != subscribed[i]) {
          columns.add(i);
        }
      }
    }
    return columns;
  }

  private String problem(Layout layout, long @Nullable [] row, long count, Side publisher) {
    String subscriber = publisher.other().product();
    if (subscribedCount == 0) {
      return "missing in " + subscriber;
    }
    if (count == 0) {
      return "only in " + subscriber;
    }
    if (count != subscribedCount) {
      return "%d in %s, %d in %s"
          .formatted(count, publisher.product(), subscribedCount, subscriber);
    }
    return "differs in "
        + String.join(", ", Lists.map(differingColumns(row), layout.columnNames()::get));
  }
}
