package io.halcyon.sql.engine;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.catalog.store.StatisticsStore;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.DdlExecutor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.DatabaseCounters;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statistics.Sample;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs `ANALYZE`. Reads the tables in a snapshot of committed data and writes the statistics in a
/// separate transaction. Neither uses the session's transaction, so the full scan causes no
/// serialization failures.
final class AnalyzeRunner {
  private final DistributedSqlEngine engine;
  private final SessionContext context;
  private final BooleanSupplier cancelled;
  private long sampledAt = Long.MAX_VALUE;

  AnalyzeRunner(DistributedSqlEngine engine, SessionContext context, BooleanSupplier cancelled) {
    this.engine = engine;
    this.context = context;
    this.cancelled = cancelled;
  }

  /// Auto-analyzes one table. Does nothing if the table was dropped.
  void run(int id) {
    CatalogSnapshot catalog = engine.catalog();
    Descriptor known = catalog.find(id);
    if (known == null) {
      return;
    }
    Map<Integer, TableStatistics> found = new LinkedHashMap<>();
    EngineTransaction reader = engine.beginReadOnly(catalog.databaseOf(known));
    try {
      if (reader.snapshot().find(id) instanceof TableDescriptor table) {
        found.put(id, analyze(table, visible(table), reader));
        reader.catalogCheck().verifyIfUnconfirmed();
      }
    } finally {
      reader.storage().rollback();
    }
    write(found, reader.snapshot(), false);
    count(
        catalog.databaseOf(known),
        found.keySet(),
        Counter.AUTO_ANALYZES,
        Counter.AUTO_ANALYZED_MILLIS);
  }

  /// @param transaction the transaction that contains the statement
  Rows run(MaintenanceStatement.Vacuum statement, EngineTransaction transaction) {
    if (statement.analyze()) {
      refuse(statement.options());
    }
    CatalogView sessionView = transaction.view(context);
    List<MaintenanceStatement.Relation> stored =
        Lists.filter(
            statement.relations(),
            each ->
                !(sessionView.find(each.name().parts()) instanceof TableDescriptor table
                    && table.temporary()));
    if (stored.size() < statement.relations().size()) {
      notice("temporary tables have no statistics");
    }
    boolean all = statement.relations().isEmpty();
    Map<Integer, TableStatistics> found = new LinkedHashMap<>();
    List<TableDescriptor> later = new ArrayList<>();
    boolean ownSchema = transaction.edit().hasChanges();
    EngineTransaction reader = engine.beginReadOnly(transaction.snapshot().database().id());
    try {
      wanted(all ? null : stored, ownSchema ? sessionView : reader.view(context))
          .forEach((table, columns) -> {
            if (ownSchema || transaction.tableModifier().modifiedTables().contains(table.id())) {
              later.add(table);
            } else {
              found.put(table.id(), analyze(table, columns, reader));
            }
          });
      reader.catalogCheck().verifyIfUnconfirmed();
    } finally {
      reader.storage().rollback();
    }
    // Statistics expose values, so statistics of uncommitted rows must not be written.
    for (TableDescriptor table : later) {
      transaction.tableModifier().markFullyModified(table.id());
      notice("\"%s\" will be analyzed in the background after the commit".formatted(table.name()));
    }
    write(found, reader.snapshot(), all && later.isEmpty());
    count(
        transaction.snapshot().database().id(),
        found.keySet(),
        Counter.ANALYZES,
        Counter.ANALYZED_MILLIS);
    return Outcome.of(statement.analyze() ? "ANALYZE" : "VACUUM");
  }

  private void count(int database, Set<Integer> tables, Counter runs, Counter time) {
    DatabaseCounters counters = engine.counters().database(database);
    if (counters != null) {
      for (int table : tables) {
        counters.of(table).add(runs, 1);
        counters.of(table).add(time, engine.clock().millis());
      }
    }
  }

  private void notice(String message) {
    context.services().notice(new SqlError(SqlState.SUCCESSFUL_COMPLETION, message));
  }

  private static void refuse(List<Option> options) {
    for (Option option : options) {
      switch (option.name()) {
        case "verbose", "skip_locked" ->
            throw SqlError.unsupported(
                "ANALYZE option " + option.name().toUpperCase(Locale.ROOT), option.at());
        default ->
            throw new SqlError(
                SqlState.SYNTAX_ERROR,
                "unrecognized ANALYZE option \"%s\"".formatted(option.name()),
                option.at());
      }
    }
  }

  /// Returns the tables to analyze, each with the ordinals of the requested columns.
  ///
  /// @param named null for all tables
  private static Map<TableDescriptor, List<Integer>> wanted(
      @Nullable List<MaintenanceStatement.Relation> named, CatalogView view) {
    Map<TableDescriptor, List<Integer>> wanted = new LinkedHashMap<>();
    if (named == null) {
      view.snapshot()
          .all()
          .forEach(descriptor -> {
            if (descriptor instanceof TableDescriptor table && !table.temporary()) {
              wanted.put(table, visible(table));
            }
          });
      return wanted;
    }
    for (MaintenanceStatement.Relation relation : named) {
      if (DdlExecutor.isSystemTable(view, relation.name())) {
        continue;
      }
      TableDescriptor table = DdlExecutor.tableOrMaterializedView(view, relation.name());
      for (TableDescriptor each : view.snapshot().partitions().subtree(table)) {
        wanted.put(
            each,
            relation.columns().isEmpty()
                ? visible(each)
                : named(each, relation.columns(), relation.name()));
      }
    }
    return wanted;
  }

  private static List<Integer> visible(TableDescriptor table) {
    List<Integer> visible = new ArrayList<>();
    for (int i = 0; i < table.columns().size(); i++) {
      if (!table.columns().get(i).hidden()) {
        visible.add(i);
      }
    }
    return visible;
  }

  private static List<Integer> named(
      TableDescriptor table, List<String> names, QualifiedName relation) {
    List<Integer> named = new ArrayList<>();
    for (String name : names) {
      int ordinal =
          visible(table).stream()
              .filter(i -> table.columns().get(i).name().equals(name))
              .findFirst()
              .orElseThrow(() ->
                  new SqlError(
                      SqlState.UNDEFINED_COLUMN,
                      "column \"%s\" of relation \"%s\" does not exist"
                          .formatted(name, relation.last())));
      if (named.contains(ordinal)) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN,
            "column \"%s\" of relation \"%s\" appears more than once"
                .formatted(name, relation.last()));
      }
      named.add(ordinal);
    }
    return named;
  }

  private TableStatistics analyze(
      TableDescriptor table, List<Integer> columns, EngineTransaction reader) {
    RelationDescriptor relation = table.relation(reader.snapshot().schemaName(table.schema()));
    Sample sample =
        new TableSampler(reader.tables(), context, cancelled)
            .sample(
                relation,
                columns,
                engine.storage().clusterVersion() >= TableSampler.AT_SHARDS_LEVEL);
    sampledAt = Math.min(sampledAt, reader.storage().readTimestamp());
    Map<Integer, ColumnStatistics> found = new HashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      int ordinal = columns.get(i);
      found.put(
          table.columns().get(ordinal).id(), sample.column(i, relation.columns().get(ordinal)));
    }
    return new TableStatistics(sample.seen(), found);
  }

  /// @param sampled the catalog under which the rows were read
  /// @param all whether to also remove the statistics of dropped tables
  private void write(Map<Integer, TableStatistics> found, CatalogSnapshot sampled, boolean all) {
    StatisticsCache statistics = engine.statistics();
    Map<Long, TableStatistics> gone = new HashMap<>();
    if (all) {
      statistics.read();
      gone.putAll(statistics.all());
      CatalogSnapshot catalog = engine.catalog();
      gone.keySet().removeIf(table -> catalog.find(table.intValue()) != null);
    }
    engine
        .storage()
        .update(transaction -> {
          List<Long> tables = new ArrayList<>(gone.keySet());
          found.keySet().forEach(table -> tables.add((long) table));
          StatisticsStore.logChange(transaction, engine.storage().clusterVersion(), tables);
          StatisticsStore.requireRecent(transaction, sampledAt);
          // Moving a table to another tablespace needs the lock that was just acquired.
          CatalogSnapshot current = engine.catalog();
          found.forEach((id, each) -> {
            if (current.find(id) instanceof TableDescriptor table) {
              boolean resident = mayHoldValues(table, sampled) && mayHoldValues(table, current);
              StatisticsStore.write(transaction, table, resident ? each : each.withoutValues());
            }
          });
          gone.forEach((table, each) -> StatisticsStore.remove(transaction, table, each));
        });
    statistics.read();
    found.keySet().forEach(table -> statistics.readValues(table));
    new VectorRetraining(engine).check(found);
  }

  /// Returns whether the catalog pins none of the table's rows to a placement group other than the
  /// table's own.
  private static boolean mayHoldValues(TableDescriptor table, CatalogSnapshot catalog) {
    return Set.of(table.group())
        .containsAll(catalog.tablespaces().groupsBehind(List.of(table.id())));
  }
}
