package io.halcyon.sql.engine.maintenance;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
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
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.ModificationCounts;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.DatabaseCounters;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statistics.Sample;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.text.scalar.BooleanText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Runs `ANALYZE`. Reads the tables in a snapshot of committed data and writes the statistics in a
/// separate transaction. Neither uses the session's transaction, so the reads cause no
/// serialization failures. Thread-safe.
public final class AnalyzeRunner {
  /// The most tables whose statistics one transaction removes.
  private static final int REMOVED_TABLES_MAX = 500;

  private final Storage storage;
  private final CatalogCache catalogs;
  private final TransactionFactory transactions;
  private final StatisticsCache statistics;
  private final LocalStatistics localStatistics;
  private final ModificationCounts modifications;
  private final VectorRetraining retraining;
  private final PhysicalClock clock;

  public AnalyzeRunner(
      Storage storage,
      CatalogCache catalogs,
      TransactionFactory transactions,
      StatisticsCache statistics,
      LocalStatistics localStatistics,
      ModificationCounts modifications,
      VectorRetraining retraining,
      PhysicalClock clock) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.transactions = transactions;
    this.statistics = statistics;
    this.localStatistics = localStatistics;
    this.modifications = modifications;
    this.retraining = retraining;
    this.clock = clock;
  }

  /// Auto-analyzes one table. Does nothing if the table was dropped.
  void run(int id) {
    CatalogSnapshot catalog = catalogs.current();
    Descriptor known = catalog.find(id);
    if (known == null) {
      return;
    }
    Samples samples = new Samples(SessionContext.FOR_TEXTS, () -> false, false);
    EngineTransaction reader = transactions.beginReadOnly(catalog.databaseOf(known));
    try {
      if (reader.snapshot().find(id) instanceof TableDescriptor table) {
        samples.add(table, visible(table), reader);
        reader.catalogCheck().verifyIfUnconfirmed();
      }
    } finally {
      reader.storage().rollback();
    }
    write(samples, reader.snapshot());
    count(
        catalog.databaseOf(known),
        samples.found.keySet(),
        Counter.AUTO_ANALYZES,
        Counter.AUTO_ANALYZED_MILLIS);
  }

  /// @param transaction the transaction that contains the statement
  public Rows run(
      MaintenanceStatement.Vacuum statement,
      EngineTransaction transaction,
      SessionContext context,
      BooleanSupplier cancelled) {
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
      notice(context, "temporary tables have no statistics");
    }
    boolean all = statement.relations().isEmpty();
    Samples samples = new Samples(context, cancelled, isVerbose(statement.options()));
    List<TableDescriptor> later = new ArrayList<>();
    Map<Integer, Long> modifiedBefore = modifications.snapshot();
    List<Integer> whole = new ArrayList<>();
    boolean ownSchema = transaction.edit().hasChanges();
    EngineTransaction reader = transactions.beginReadOnly(transaction.snapshot().database().id());
    try {
      wanted(all ? null : stored, ownSchema ? sessionView : reader.view(context))
          .forEach((table, columns) -> {
            if (ownSchema || transaction.tableModifier().modifiedTables().contains(table.id())) {
              later.add(table);
            } else {
              samples.add(table, columns, reader);
              if (columns.size() == visible(table).size()) {
                whole.add(table.id());
              }
            }
          });
      reader.catalogCheck().verifyIfUnconfirmed();
    } finally {
      reader.storage().rollback();
    }
    // Statistics expose values, so statistics of uncommitted rows must not be written.
    for (TableDescriptor table : later) {
      transaction.tableModifier().modifiedRows().markFullyModified(table.id());
      notice(
          context,
          "\"%s\" will be analyzed in the background after the commit".formatted(table.name()));
    }
    write(samples, reader.snapshot());
    if (all) {
      removeOfDroppedTables();
    }
    whole.forEach(table -> modifications.subtract(table, modifiedBefore.getOrDefault(table, 0L)));
    count(
        transaction.snapshot().database().id(),
        samples.found.keySet(),
        Counter.ANALYZES,
        Counter.ANALYZED_MILLIS);
    return Outcome.of(statement.analyze() ? "ANALYZE" : "VACUUM");
  }

  private void count(int database, Set<Integer> tables, Counter runs, Counter time) {
    DatabaseCounters counters = localStatistics.database(database);
    if (counters != null) {
      for (int table : tables) {
        counters.of(table).add(runs, 1);
        counters.of(table).add(time, clock.millis());
      }
    }
  }

  private static void notice(SessionContext context, String message) {
    context.services().notices().send(new SqlError(SqlState.SUCCESSFUL_COMPLETION, message));
  }

  private static boolean isVerbose(List<Option> options) {
    List<Option> given = Lists.filter(options, option -> option.name().equals("verbose"));
    return !given.isEmpty() && BooleanText.read(OptionText.of(given.getLast()));
  }

  private static void refuse(List<Option> options) {
    for (Option option : options) {
      switch (option.name()) {
        case "verbose" -> {}
        case "skip_locked" ->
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
      if (ObjectLookup.isSystemTable(view, relation.name())) {
        continue;
      }
      TableDescriptor table = ObjectLookup.tableOrMaterializedView(view, relation.name());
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

  /// Reads the statistics, and removes those of dropped tables, which every router would cache.
  void removeOfDroppedTables() {
    statistics.read();
    Map<Long, TableStatistics> gone = statistics.all();
    CatalogSnapshot catalog = catalogs.current();
    gone.keySet().removeIf(table -> catalog.has(table.intValue()));
    if (gone.isEmpty()) {
      return;
    }
    for (List<Long> tables :
        gone.keySet().stream().gather(Gatherers.windowFixed(REMOVED_TABLES_MAX)).toList()) {
      storage.update(transaction -> {
        StatisticsStore.logChange(transaction, tables);
        tables.forEach(table -> StatisticsStore.remove(transaction, table));
      });
    }
    statistics.read();
  }

  /// @param sampled the catalog under which the rows were read
  private void write(Samples samples, CatalogSnapshot sampled) {
    Map<Integer, TableStatistics> found = samples.found;
    storage.update(transaction -> {
      List<Long> tables = found.keySet().stream().map(Integer::longValue).toList();
      StatisticsStore.logChange(transaction, tables);
      StatisticsStore.requireRecent(transaction, samples.sampledAt);
      // Moving a table to another tablespace needs the lock that was just acquired.
      CatalogSnapshot current = catalogs.current();
      found.forEach((id, each) -> {
        if (current.find(id) instanceof TableDescriptor table) {
          boolean resident = mayHoldValues(table, sampled) && mayHoldValues(table, current);
          StatisticsStore.write(transaction, table, resident ? each : each.withoutValues());
        }
      });
    });
    statistics.read();
    found.keySet().forEach(table -> statistics.readValues(table));
    retraining.check(found);
  }

  /// Returns whether the catalog pins none of the table's rows to a placement group other than the
  /// table's own.
  private static boolean mayHoldValues(TableDescriptor table, CatalogSnapshot catalog) {
    return Set.of(table.group())
        .containsAll(catalog.tablespaces().groupsBehind(List.of(table.id())));
  }

  /// The statistics that one run has sampled and not yet written.
  private final class Samples {
    private final SessionContext context;
    private final BooleanSupplier cancelled;
    private final Map<Integer, TableStatistics> found = new LinkedHashMap<>();
    private final boolean verbose;
    private long sampledAt = Long.MAX_VALUE;

    Samples(SessionContext context, BooleanSupplier cancelled, boolean verbose) {
      this.verbose = verbose;
      this.context = context;
      this.cancelled = cancelled;
    }

    void add(TableDescriptor table, List<Integer> columns, EngineTransaction reader) {
      RelationDescriptor relation = table.relation(reader.snapshot().schemaName(table.schema()));
      reader.storage().markBulk();
      Sample sample =
          new TableSampler(storage, reader, context, cancelled).sample(table, relation, columns);
      // A table without partitions is sampled without a read.
      if (reader.storage().readTimestamp() != 0) {
        sampledAt = Math.min(sampledAt, reader.storage().readTimestamp());
      }
      Map<Integer, ColumnStatistics> ofColumns = new HashMap<>();
      for (int i = 0; i < columns.size(); i++) {
        int ordinal = columns.get(i);
        ofColumns.put(
            table.columns().get(ordinal).id(), sample.column(i, relation.columns().get(ordinal)));
      }
      found.put(table.id(), new TableStatistics(sample.seen(), ofColumns));
      if (verbose) {
        report(relation, sample, reader.snapshot());
      }
    }

    /// Tells the number of rows only to the table's owner.
    private void report(RelationDescriptor table, Sample sample, CatalogSnapshot catalog) {
      context
          .services()
          .notices()
          .sendInfo("analyzing \"%s.%s\"".formatted(table.schema(), table.name()));
      if (PrivilegeChecker.of(catalog, context).owns((int) table.id())) {
        context
            .services()
            .notices()
            .sendInfo("\"%s\": %d estimated total rows".formatted(table.name(), sample.seen()));
      }
    }
  }
}
