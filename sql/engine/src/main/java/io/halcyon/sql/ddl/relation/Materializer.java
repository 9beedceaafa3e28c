package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.auth.check.DdlPrivilegeChecker;
import io.halcyon.sql.auth.check.DmlPrivilegeChecker;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.Materialized;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.dependency.SessionLifetimes;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ColumnRules;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.edit.DdlTransaction;
import io.halcyon.sql.ddl.edit.RelationSchemas;
import io.halcyon.sql.ddl.expression.StoredCollations;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.publication.ReplicaIdentityChanger;
import io.halcyon.sql.ddl.publication.UnloggedTables;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.reference.ReferenceRecorder;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Stores query results for `CREATE TABLE AS`, `CREATE MATERIALIZED VIEW` and `REFRESH MATERIALIZED
/// VIEW`. A materialized view is a table with a query. Each refresh writes its rows under a new
/// storage id, which the catalog publishes at commit. Until then other transactions read the old
/// rows.
public final class Materializer {
  private final DdlTransaction transaction;
  private final SessionContext session;
  private final Loader loader;
  private final CatalogEditor editor;

  /// Writes all rows of a table.
  public interface Loader {
    /// Loads batches until the supplier returns null, and returns the number of rows.
    long load(int table, Supplier<@Nullable Batch> batches, EvaluationContext context);
  }

  public Materializer(
      DdlTransaction transaction, SessionContext session, Storage storage, Loader loader) {
    this.transaction = transaction;
    this.session = session;
    this.loader = loader;
    this.editor = CatalogEditor.withoutSubcommands(transaction, session, storage);
  }

  /// Creates a table or materialized view from a query.
  ///
  /// @param columns the query's output columns
  /// @param source runs the query; not called for `WITH NO DATA`
  public Rows create(
      TableStatement.CreateTableAs create,
      List<OutputColumn> columns,
      Supplier<BatchSource> source,
      EvaluationContext context) {
    String tag = create.materializedView() ? "CREATE MATERIALIZED VIEW" : "CREATE TABLE AS";
    SchemaDescriptor place =
        new RelationSchemas(editor)
            .schemaForNewRelation(create.name(), create.persistence(), create.ifNotExists());
    if (place == null) {
      return Outcome.of(tag);
    }
    TableDescriptor table =
        new CreateTableExecutor(editor)
            .buildWithoutConstraints(
                place,
                create.name().last(),
                stored(columns, create.columns()),
                create.parameters(),
                create.materializedView() ? view(create) : null);
    table = new UnloggedTables(editor).declared(table, create.persistence());
    CatalogSnapshot before = transaction.snapshot();
    transaction.edit().put(table);
    DdlPrivilegeChecker.checkAndAssignOwners(session, create, before, transaction.edit());
    SessionLifetimes.validate(
        DescriptorDiff.between(before, transaction.snapshot()),
        ReferenceRecorder.complete(transaction.snapshot()));
    transaction.catalogChanged();
    session.services().audit().onCatalogChange(before, transaction.snapshot());
    if (!create.withData()) {
      return Outcome.of(tag);
    }
    return Outcome.of("SELECT " + fill(transaction.snapshot().table(table.id()), source, context));
  }

  private Materialized view(TableStatement.CreateTableAs create) {
    Query query = (Query) create.source();
    if (query.changesRows()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "materialized views must not use data-modifying statements in WITH");
    }
    DmlPrivilegeChecker dmlChecker =
        new DmlPrivilegeChecker(editor.view(), session).withoutPolicies();

    var _ = QueryBinder.bind(query, dmlChecker, session);
    if (dmlChecker.readsTemporary()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "materialized views must not use temporary tables or views");
    }
    return new Materialized(
        StoredSql.ofQuery(query, editor.view(), editor.session()),
        dmlChecker.relations(),
        Map.of(),
        create.withData());
  }

  private List<ColumnDescriptor> stored(List<OutputColumn> columns, List<String> given) {
    List<String> names = ColumnRules.columnNames(columns, given);
    List<ColumnDescriptor> stored = new ArrayList<>();
    for (OutputColumn column : columns) {
      SqlType single = column.type().isArray() ? Types.elementOf(column.type()) : column.type();
      if (!single.equals(Types.UNKNOWN)) {
        ColumnRules.requireNoPseudoType(single, names.get(stored.size()));
      }
      if (single.isComposite()) {
        // The type of a whole row lacks the numbers of its fields.
        SqlType known = editor.snapshot().findType(single.oid());
        ColumnRules.requireStorable(known == null ? single : known, column.name(), new Position(0));
      }
      stored.add(
          new ColumnDescriptor(
              stored.size() + 1,
              names.get(stored.size()),
              new StoredCollations(editor.view())
                  .derived(
                      column.type().equals(Types.UNKNOWN) ? Types.TEXT : column.type(),
                      names.get(stored.size())),
              column.modifier(),
              false,
              null,
              ColumnDescriptor.Generated.NO,
              false,
              null,
              null));
    }
    return stored;
  }

  /// Returns the materialized view that a statement is to refresh.
  public static TableDescriptor refreshed(CatalogView view, TableStatement.RefreshView refresh) {
    TableDescriptor found =
        view.find(refresh.name().parts()) instanceof TableDescriptor table ? table : null;
    if (found == null && view.find(refresh.name().parts()) == null) {
      throw DdlErrors.undefinedRelation(refresh.name());
    }
    if (found == null || found.materialized() == null) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "\"%s\" is not a materialized view".formatted(refresh.name().last()));
    }
    if (refresh.concurrently()) {
      requireConcurrently(found, found.materialized(), refresh, view);
    }
    return found;
  }

  /// Rejects `CONCURRENTLY` where PostgreSQL does. The option has no other effect, because a
  /// refresh never blocks readers.
  private static void requireConcurrently(
      TableDescriptor table,
      Materialized materialized,
      TableStatement.RefreshView refresh,
      CatalogView view) {
    if (!materialized.populated()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "CONCURRENTLY cannot be used when the materialized view is not populated");
    }
    if (!refresh.withData()) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "CONCURRENTLY and WITH NO DATA options cannot be used together");
    }
    boolean unique =
        table.indexes().stream()
            .filter(index -> index.unique() && !index.primary() && index.predicate() == null)
            .anyMatch(index -> index.parts().stream().allMatch(part -> part.column() != 0));
    if (!unique) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "cannot refresh materialized view \"%s.%s\" concurrently"
                  .formatted(view.snapshot().schemaName(table.schema()), table.name()))
          .withHint(
              "Create a unique index with no WHERE clause on one or more columns of the"
                  + " materialized view.");
    }
  }

  /// Replaces the rows of a materialized view.
  ///
  /// @param source runs the view's query; not called for `WITH NO DATA`
  public Rows refresh(
      TableStatement.RefreshView refresh,
      int id,
      Supplier<BatchSource> source,
      EvaluationContext context) {
    TableDescriptor old = transaction.snapshot().table(id);
    Materialized view = Objects.requireNonNull(old.materialized());
    TableDescriptor table =
        old.stored(editor.newStorageId(old)).materializing(view.holding(refresh.withData())).next();
    CatalogSnapshot before = transaction.snapshot();
    transaction.edit().put(table);
    transaction.storages().drop(old);
    DdlPrivilegeChecker.checkAndAssignOwners(session, refresh, before, transaction.edit());
    transaction.catalogChanged();
    String tag = "REFRESH MATERIALIZED VIEW";
    session.services().audit().onCatalogChange(before, transaction.snapshot());
    if (refresh.withData()) {
      fill(table, source, context);
    }
    return Outcome.of(tag);
  }

  /// Rejects structural changes to a materialized view, whose query determines its structure.
  ///
  /// @throws SqlError 42809 if the action would make such a change
  public static void requireAlterable(TableDescriptor table, AlterAction action) {
    if (table.materialized() == null
        || action instanceof AlterAction.Options
        || (action instanceof AlterAction.Simple simple
            && (simple.action().equals("SET TABLESPACE")
                || simple.action().contains("CLUSTER")
                || simple.action().startsWith(ReplicaIdentityChanger.ACTION)))) {
      return;
    }
    String words =
        switch (action) {
          case AlterAction.AddColumn _ -> "ADD COLUMN";
          case AlterAction.DropColumn _ -> "DROP COLUMN";
          case AlterAction.SetDefault _ -> "ALTER COLUMN ... SET DEFAULT";
          case AlterAction.SetType _ -> "ALTER COLUMN ... SET DATA TYPE";
          case AlterAction.ColumnChange change -> "ALTER COLUMN ... " + change.action();
          case AlterAction.AddConstraint _ -> "ADD CONSTRAINT";
          case AlterAction.DropConstraint _ -> "DROP CONSTRAINT";
          default -> throw SqlError.unsupported("this change of a materialized view");
        };
    throw new SqlError(
            SqlState.WRONG_OBJECT_TYPE,
            "ALTER action %s cannot be performed on relation \"%s\"".formatted(words, table.name()))
        .withDetail("This operation is not supported for materialized views.");
  }

  private long fill(
      TableDescriptor table, Supplier<BatchSource> source, EvaluationContext context) {
    int width = table.columns().size() - 1; // excludes the hidden key
    transaction.tableModifier().beginStatement(context);
    try (BatchSource rows = source.get()) {
      return loader.load(table.id(), () -> withHiddenKeys(rows.next(), width), context);
    }
  }

  private @Nullable Batch withHiddenKeys(@Nullable Batch batch, int width) {
    if (batch == null) {
      return null;
    }
    // In a view created by an earlier version, `*` may now expand to more columns.
    List<Vector> values = new ArrayList<>(batch.columns().subList(0, width));
    values.add(CreateTableExecutor.hiddenKeys(batch.size(), session));
    return new Batch(batch.size(), values);
  }
}
