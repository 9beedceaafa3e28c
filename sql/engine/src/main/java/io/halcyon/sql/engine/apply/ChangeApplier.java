package io.halcyon.sql.engine.apply;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.SubscribedTable;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.subscription.StreamMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Applies changes of the source in the session's transaction. Neither triggers nor foreign keys
/// are in effect, so the order of changes matters only within a table. Owned by the job's thread.
///
/// @param tables the subscription's tables by id; changes of others are ignored
record ChangeApplier(ApplySession session, Map<Integer, SubscribedTable> tables) {
  private static final int VALUE_CHARS_MAX = 200;

  /// Returns how many updates and deletes have found no row.
  ///
  /// @param locating whether an error must name its row, which costs savepoints
  /// @throws ApplyFailure or {@link SqlError} if a change cannot be applied
  long apply(List<StreamMessage.Change> changes, boolean locating) {
    long missing = 0;
    List<List<StreamMessage.RowChange>> runs = new ArrayList<>();
    Map<String, List<StreamMessage.RowChange>> latest = new HashMap<>();
    for (StreamMessage.Change change : changes) {
      switch (change) {
        case StreamMessage.RowChange row -> {
          String name = row.table().qualifiedName();
          List<StreamMessage.RowChange> run = latest.get(name);
          // The table's columns may have changed at the source.
          if (run == null || !run.getFirst().table().equals(row.table())) {
            run = new ArrayList<>();
            runs.add(run);
            latest.put(name, run);
          }
          run.add(row);
        }
        case StreamMessage.Truncate truncate -> {
          missing += applyRuns(runs, locating);
          runs.clear();
          latest.clear();
          truncate(truncate);
        }
      }
    }
    return missing + applyRuns(runs, locating);
  }

  private long applyRuns(List<List<StreamMessage.RowChange>> runs, boolean locating) {
    long missing = 0;
    for (List<StreamMessage.RowChange> run : runs) {
      TableDescriptor table = lock(run.getFirst().table());
      List<StreamMessage.RowChange> needed = Lists.filter(run, change -> needs(table, change));
      if (!needed.isEmpty()) {
        missing += locating ? applyLocating(table, needed) : applyTogether(table, needed);
      }
    }
    return missing;
  }

  private TableDescriptor lock(StreamMessage.SourceTable source) {
    try {
      return session.lock(source.schema(), source.name());
    } catch (SqlError e) {
      throw ApplyFailure.of(e).in(source.qualifiedName(), null);
    }
  }

  private boolean needs(TableDescriptor table, StreamMessage.Change change) {
    SubscribedTable state = tables.get(table.id());
    return state != null && state.lacks(change.finishLsn());
  }

  private long applyTogether(TableDescriptor table, List<StreamMessage.RowChange> changes) {
    return session.writing(
        table,
        context ->
            new NetChanges(session.transaction(), table, changes.getFirst().table(), context)
                .apply(changes));
  }

  /// Bisects changes that fail together, until one fails alone or all have succeeded.
  private long applyLocating(TableDescriptor table, List<StreamMessage.RowChange> changes) {
    try {
      return session.atomically(() -> applyTogether(table, changes));
    } catch (SqlError e) {
      ApplyFailure failure = ApplyFailure.of(e);
      if (failure.isTemporary()) {
        throw failure;
      }
      if (changes.size() == 1) {
        StreamMessage.RowChange change = changes.getFirst();
        throw failure
            .in(change.table().qualifiedName(), keyText(table, change))
            .pinnedIf(session.isPinned(table));
      }
    }
    int half = changes.size() / 2;
    return applyLocating(table, changes.subList(0, half))
        + applyLocating(table, changes.subList(half, changes.size()));
  }

  /// Names a row by its replica identity or, if that is no key, by the local primary key or by all
  /// its values.
  private static String keyText(TableDescriptor table, StreamMessage.RowChange change) {
    StreamMessage.SourceTable source = change.table();
    List<String> names = Lists.map(source.identity(), source.columns()::get);
    if (source.fullIdentity() || names.isEmpty()) {
      List<String> key =
          Lists.map(table.primary().written(), part -> table.columnById(part.column()).name());
      names = table.hasPrimaryKey() && source.columns().containsAll(key) ? key : source.columns();
    }
    StreamMessage.Tuple row =
        Objects.requireNonNull(change.oldRow() == null ? change.newRow() : change.oldRow());
    List<String> values =
        Lists.map(
            names,
            name -> {
              String text = row.texts().get(source.columns().indexOf(name));
              return ApplyFailure.shortened(text == null ? "null" : text, VALUE_CHARS_MAX);
            });
    return "(%s)=(%s)".formatted(String.join(", ", names), String.join(", ", values));
  }

  /// As in PostgreSQL, the statement never cascades: the source has listed the tables to which its
  /// own did.
  private void truncate(StreamMessage.Truncate truncate) {
    List<StreamMessage.SourceTable> needed =
        Lists.filter(truncate.tables(), source -> needs(lock(source), truncate));
    if (needed.isEmpty()) {
      return;
    }
    List<String> names =
        Lists.map(needed, source -> QuotedName.joined(List.of(source.schema(), source.name())));
    try {
      // A table with pending checks cannot be truncated.
      session.deferConstraints(false);
      session.run(
          "TRUNCATE "
              + String.join(", ", names)
              + (truncate.restartIdentity() ? " RESTART IDENTITY" : ""));
      session.deferConstraints(true);
    } catch (SqlError e) {
      throw ApplyFailure.of(e).in(needed.getFirst().qualifiedName(), null);
    }
  }
}
