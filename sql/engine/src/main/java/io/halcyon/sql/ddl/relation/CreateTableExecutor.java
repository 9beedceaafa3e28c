package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor.Generated;
import io.halcyon.sql.catalog.Materialized;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ColumnCountLimits;
import io.halcyon.sql.ddl.edit.ColumnRules;
import io.halcyon.sql.ddl.edit.DefaultObjectNames;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.edit.RelationSchemas;
import io.halcyon.sql.ddl.expression.ImmutableExpressions;
import io.halcyon.sql.ddl.expression.ReferencedColumnFinder;
import io.halcyon.sql.ddl.expression.StoredCollations;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.publication.UnloggedTables;
import io.halcyon.sql.ddl.storage.StorageHints;
import io.halcyon.sql.ddl.storage.TableCaching;
import io.halcyon.sql.ddl.storage.TableColocation;
import io.halcyon.sql.ddl.storage.TableKeyBlocks;
import io.halcyon.sql.ddl.storage.TablePlacement;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Executes `CREATE TABLE` and builds column descriptors.
public final class CreateTableExecutor {
  private static final int IDS_EXPECTED_MAX = 8;

  private static final String HIDDEN_DEFAULT = "gen_random_uuid()";

  private final CatalogEditor editor;

  public CreateTableExecutor(CatalogEditor editor) {
    this.editor = editor;
  }

  /// A column, with those of its constraints that are stored on the table.
  public record ColumnWithConstraints(ColumnDescriptor column, List<Constraint> constraints) {}

  public String create(TableStatement.CreateTable create) {
    rejectUnsupported(create);
    new StorageHints(editor)
        .validateTableOptions(create.parameters().options(), create.partitionBy() != null);
    SchemaDescriptor place =
        new RelationSchemas(editor)
            .schemaForNewRelation(create.name(), create.persistence(), create.ifNotExists());
    if (place == null) {
      return "CREATE TABLE";
    }
    String name = create.name().last();
    // Ids for the table, its primary index, and some sequences and constraints.
    editor.transaction().ids().expect(Math.min(IDS_EXPECTED_MAX, 2 + 2 * create.elements().size()));
    if (!SchemaDescriptor.isTemporary(place)) {
      new TableColocation(editor).expectNewTable();
    }
    int id = editor.newId();
    TableStatement.PartitionOf of = create.partitionOf();
    PartitionDdlExecutor partition =
        of == null
            ? null
            : new PartitionDdlExecutor(editor, ObjectLookup.table(editor.view(), of.parent()));
    List<ColumnDescriptor> columns = partition == null ? new ArrayList<>() : partition.columns();
    List<ColumnDescriptor> overrides = new ArrayList<>();
    List<Constraint> constraints = new ArrayList<>();
    LikeClauseExpander likeClauses = new LikeClauseExpander(editor);
    for (TableStatement.TableElement element : likeClauses.expand(create.elements())) {
      switch (element) {
        case TableStatement.Column column when partition != null -> {
          requireNew(overrides, column);
          ColumnWithConstraints defined = partition.override(columns, column, place);
          overrides.add(defined.column());
          constraints.addAll(defined.constraints());
        }
        case TableStatement.Column column -> {
          requireNew(columns, column);
          ColumnWithConstraints defined = buildColumn(column, columns.size() + 1, id, name, place);
          columns.add(defined.column());
          constraints.addAll(defined.constraints());
        }
        case TableStatement.TableConstraint(Constraint constraint) -> constraints.add(constraint);
        case TableStatement.Like _ -> throw new IllegalStateException("LIKE is spelled out");
      }
    }
    ColumnCountLimits.requireColumns(columns.size());
    boolean distributed =
        !create.parameters().distributeBy().isEmpty() || likeClauses.copiesDistribution();

    TableDescriptor table =
        withStorageId(
            new TableDescriptor(id, place.id(), name, columns),
            create.parameters(),
            create.parameters().tablespace(),
            distributed,
            partition == null ? null : partition.parent());
    table = new UnloggedTables(editor).declared(table, create.persistence());
    table = TableCaching.declared(table, create.parameters().options());

    List<String> distribution = likeClauses.distribution(create.parameters().distributeBy());
    if (partition != null && partition.parent().hasPrimaryKey()) {
      constraints.add(PartitionIndexes.primaryKey(partition.parent()));
      distribution =
          distribution.isEmpty() ? PartitionIndexes.distribution(partition.parent()) : distribution;
    }
    table =
        new TableKeyBlocks(editor)
            .ofNew(
                withConstraints(table, constraints, distribution),
                create.parameters().options(),
                distributed,
                partition == null ? null : partition.parent());
    if (create.partitionBy() != null) {
      constraints.forEach(PartitionRecursion::requireInheritable);
      table = table.partitionedBy(new PartitionKeys(editor, table).bind(create.partitionBy()));
    }
    editor
        .transaction()
        .edit()
        .put(
            resolveExpressions(
                table,
                column ->
                    of == null
                        || Lists.any(
                            overrides,
                            each -> each.id() == column.id() && each.defaultText() != null)));
    likeClauses.copyIndexesAndComments(place, name);
    if (partition != null) {
      partition.adopt(editor.snapshot().table(id), Objects.requireNonNull(of).bound());
    }
    return "CREATE TABLE";
  }

  private TableDescriptor withConstraints(
      TableDescriptor table, List<Constraint> constraints, List<String> distribution) {
    ConstraintBuilder builder = new ConstraintBuilder(editor, table);
    List<Constraint> keys = distinctKeys(constraints);
    builder.addPrimaryKey(keys, distribution);
    keys.forEach(builder::addKey);
    constraints.forEach(builder::addExclusion);
    builder.addChecks(constraints);
    // A foreign key may reference the table itself, so the table must be in the catalog first.
    editor.transaction().edit().put(builder.table());
    editor.transaction().catalogChanged();
    constraints.forEach(constraint -> builder.addForeignKey(constraint, true));
    return builder.table();
  }

  /// Returns the key constraints without duplicates. Of equivalent keys, the primary key or else
  /// the first one remains, with the first explicit name among them.
  private static List<Constraint> distinctKeys(List<Constraint> constraints) {
    List<Constraint> keys =
        new ArrayList<>(
            Lists.filter(
                constraints, each -> each.body() instanceof Constraint.Key key && key.primary()));
    for (Constraint each : constraints) {
      if (each.body() instanceof Constraint.Key key && !key.primary()) {
        int same =
            Lists.map(keys, CreateTableExecutor::equivalenceKey).indexOf(equivalenceKey(each));
        if (same < 0) {
          keys.add(each);
        } else if (keys.get(same).name() == null) {
          Constraint first = keys.get(same);
          keys.set(same, new Constraint(first.at(), each.name(), first.body(), first.attributes()));
        }
      }
    }
    return keys;
  }

  private static List<Object> equivalenceKey(Constraint constraint) {
    Constraint.Key key = (Constraint.Key) constraint.body();
    return List.of(
        key.columns(),
        key.parameters().include(),
        key.nullsNotDistinct(),
        String.valueOf(key.index()),
        constraint.attributes().mayWait(),
        constraint.attributes().waits());
  }

  private static void rejectUnsupported(TableStatement.CreateTable create) {
    Position at = create.at();
    if (create.ofType() != null) {
      throw SqlError.unsupported("a typed table", at);
    }
    if ((create.partitionOf() != null || create.partitionBy() != null)
        && create.parameters().onCommit() == TableStatement.OnCommit.DROP) {
      throw SqlError.unsupported("ON COMMIT DROP with partitioning", at);
    }
    if (!create.inherits().isEmpty()) {
      throw SqlError.unsupported("INHERITS", at);
    }
    TableStatement.TableParameters parameters = create.parameters();
    if (parameters.accessMethod() != null) {
      throw SqlError.unsupported("an access method of a table", at);
    }
  }

  private static void requireNew(List<ColumnDescriptor> columns, TableStatement.Column column) {
    if (columns.stream().anyMatch(known -> known.name().equals(column.name()))) {
      throw new SqlError(
          SqlState.DUPLICATE_COLUMN,
          "column \"%s\" specified more than once".formatted(column.name()));
    }
  }

  /// Builds a column. Its keys, checks and foreign keys are returned as table constraints.
  public ColumnWithConstraints buildColumn(
      TableStatement.Column column, int id, int tableId, String tableName, SchemaDescriptor place) {
    TypeName typeName = column.type();
    if (typeName == null) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "a column must have a type", column.at());
    }
    String serial = serial(typeName);
    if (serial != null && !typeName.arrayBounds().isEmpty()) {
      throw SqlError.unsupported("an array of serial", column.at());
    }
    ColumnDefinitionValidator.requireConsistent(column, serial != null, tableName);
    TypeBinder.Typed typed =
        serial == null
            ? new TypeBinder(editor.view()).bind(typeName)
            : new TypeBinder.Typed(Objects.requireNonNull(Types.find(serial)), -1);
    ColumnRules.requireStorable(typed.type(), column.name(), column.at());
    boolean notNull = serial != null;
    String defaultText = null;
    Generated generated = Generated.NO;
    if (serial != null) {
      defaultText =
          createOwnedSequence(
              column.name(), typed.type(), tableId, tableName, id, place, List.of());
    }
    List<Constraint> ofTable = new ArrayList<>();
    for (Constraint constraint : column.constraints()) {
      switch (constraint.body()) {
        case Constraint.Nullability(boolean nullable) -> notNull = !nullable;
        case Constraint.DefaultValue(Expression value) -> defaultText = StoredSql.unresolved(value);
        case Constraint.Generated(Expression value) -> {
          defaultText = StoredSql.unresolved(value);
          generated = Generated.STORED;
        }
        case Constraint.Identity(boolean always, var options) -> {
          defaultText =
              createOwnedSequence(
                  column.name(), typed.type(), tableId, tableName, id, place, options);
          generated = always ? Generated.IDENTITY_ALWAYS : Generated.IDENTITY_BY_DEFAULT;
          notNull = true;
        }
        case Constraint.Key key -> {
          notNull |= key.primary();
          ofTable.add(
              named(
                  constraint,
                  new Constraint.Key(
                      key.primary(),
                      key.nullsNotDistinct(),
                      List.of(column.name()),
                      key.index(),
                      key.parameters())));
        }
        case Constraint.ForeignKey key ->
            ofTable.add(
                named(
                    constraint,
                    new Constraint.ForeignKey(
                        List.of(column.name()),
                        key.table(),
                        key.referenced(),
                        key.match(),
                        key.onUpdate(),
                        key.onDelete())));
        case Constraint.Check _, Constraint.Exclusion _ -> ofTable.add(constraint);
        case Constraint.Collation _ -> {
          // The collation is applied to the type below.
        }
      }
    }
    return new ColumnWithConstraints(
        new ColumnDescriptor(
            id,
            column.name(),
            new StoredCollations(editor.view()).declared(typed.type(), column.constraints()),
            typed.modifier(),
            notNull,
            defaultText,
            generated,
            false,
            null,
            null),
        ofTable);
  }

  private static Constraint named(Constraint constraint, Constraint.Body body) {
    return new Constraint(constraint.at(), constraint.name(), body, constraint.attributes());
  }

  private static @Nullable String serial(TypeName type) {
    return switch (type.name().last()) {
      case "serial", "serial4" -> "int4";
      case "bigserial", "serial8" -> "int8";
      case "smallserial", "serial2" -> "int2";
      default -> null;
    };
  }

  /// Creates the sequence of a column and returns the column's default expression.
  public String createOwnedSequence(
      String column,
      SqlType type,
      int tableId,
      String table,
      int columnId,
      SchemaDescriptor place,
      List<io.halcyon.sql.ast.Option> options) {
    SequenceOptions.requireWholeNumbers(type, "identity column");
    QualifiedName given = SequenceOptions.nameIn(options);
    String name =
        given == null
            ? DefaultObjectNames.relation(
                editor.snapshot(), place.id(), List.of(), table, List.of(column), "seq")
            : given.last();
    if (given != null && given.parts().size() > 1) {
      SequenceDdlExecutor.requireSameSchema(
          editor.view().schemaForNew(given.parts()).id(), place.id());
    }
    SequenceDescriptor made =
        SequenceDdlExecutor.of(editor.newId(), place.id(), name, type, options)
            .ownedBy(tableId, columnId);
    editor
        .transaction()
        .edit()
        .put(new SequenceDdlExecutor(editor).withInitialPosition(made, options));
    return "nextval(" + StoredSql.regclassReference(made.id()) + ")";
  }

  /// Returns a new table with the storage id for its location: session storage if it is temporary,
  /// otherwise its placement group or colocation group.
  private TableDescriptor withStorageId(
      TableDescriptor made,
      TableStatement.TableParameters parameters,
      @Nullable String tablespace,
      boolean distributed,
      @Nullable TableDescriptor parent) {
    TableStatement.OnCommit onCommit = parameters.onCommit();
    if (SchemaDescriptor.isTemporary(made)) {
      TablePlacement.requireNoneOfTemporary(tablespace);
      new TableColocation(editor).ignoreOfTemporary(parameters.options());
      editor.transaction().temporary().atCommit(made, onCommit);
      return made.stored(editor.transaction().temporary().nextNumber());
    }
    if (onCommit != TableStatement.OnCommit.UNSPECIFIED) {
      throw new SqlError(
          SqlState.INVALID_TABLE_DEFINITION, "ON COMMIT can only be used on temporary tables");
    }
    int group = new TablePlacement(editor).ofNew(tablespace, parent, made.uses());
    return new TableColocation(editor)
        .placed(made, group, parameters.options(), distributed, parent);
  }

  /// Builds a table without constraints.
  ///
  /// @param view null unless it is a materialized view
  TableDescriptor buildWithoutConstraints(
      SchemaDescriptor place,
      String name,
      List<ColumnDescriptor> columns,
      TableStatement.TableParameters parameters,
      @Nullable Materialized view) {
    new StorageHints(editor).validateTableOptions(parameters.options(), false);
    TableDescriptor plain = new TableDescriptor(editor.newId(), place.id(), name, columns);
    TableDescriptor table =
        withStorageId(
            view == null ? plain : plain.materializing(view),
            parameters,
            parameters.tablespace(),
            !parameters.distributeBy().isEmpty(),
            null);
    ConstraintBuilder builder =
        new ConstraintBuilder(editor, TableCaching.declared(table, parameters.options()));
    builder.addPrimaryKey(List.of(), List.of());
    return new TableKeyBlocks(editor).ofNew(builder.table(), parameters.options(), false, null);
  }

  /// Returns the hidden key column for a table without a primary key.
  static ColumnDescriptor hiddenKey(int id) {
    return new ColumnDescriptor(
        id, "", Types.UUID, -1, true, HIDDEN_DEFAULT, Generated.NO, true, null, null);
  }

  static Vector hiddenKeys(int size, SessionContext session) {
    VectorBuilder keys = new VectorBuilder(Types.UUID.physicalType(), size);
    for (int i = 0; i < size; i++) {
      keys.add(new UUID(session.random().nextLong(), session.random().nextLong()));
    }
    return keys.build();
  }

  /// Binds all defaults and checks of a table, so that no invalid expression is stored.
  ///
  /// @param written selects the columns whose defaults are still unresolved text from this
  ///   statement
  /// @return the table with those defaults in stored form
  public TableDescriptor resolveExpressions(
      TableDescriptor table, Predicate<ColumnDescriptor> written) {
    RelationDescriptor relation = table.relation(editor.snapshot().schemaName(table.schema()));
    // Expressions that are already stored do not use this session's search path.
    CatalogView stored = SystemTables.viewForStoredSql(editor.snapshot());
    RowExpressions overRow = RowExpressions.over(stored, editor.session(), relation);
    TableDescriptor settled = table;
    for (ColumnDescriptor column : table.columns()) {
      String text = column.defaultText();
      // System-generated defaults call built-in functions, regardless of the search path.
      if (text == null || column.hidden()) {
        continue;
      }
      if (!written.test(column)) {
        Expression kept = StoredSql.parse(text);
        var _ =
            column.generated() == Generated.STORED
                ? requireGenerationExpression(table, column, kept, stored)
                : overRow.assigned(kept, column.name(), column.sqlType(), column.modifier());
        continue;
      }
      String kept =
          column.generated() == Generated.STORED
              ? resolveGenerationExpression(table, column, StoredSql.parseUnresolved(text))
              : ColumnRules.resolveDefault(
                  editor, text, column.name(), column.sqlType(), column.modifier());
      settled = settled.changing(column.id(), known -> known.withDefault(kept, known.generated()));
    }
    for (CheckDescriptor check : table.checks()) {
      var _ = overRow.condition(StoredSql.parse(check.condition()));
    }
    return settled;
  }

  private String resolveGenerationExpression(
      TableDescriptor table, ColumnDescriptor column, Expression written) {
    return StoredSql.of(
        written,
        editor.view(),
        (names, each) -> requireGenerationExpression(table, column, each, names));
  }

  private BoundExpression requireGenerationExpression(
      TableDescriptor table, ColumnDescriptor column, Expression written, CatalogView names) {
    RelationDescriptor relation = table.relation(editor.snapshot().schemaName(table.schema()));
    RowExpressions overRow = RowExpressions.over(names, editor.session(), relation);
    BoundExpression bound =
        overRow.assigned(written, column.name(), column.sqlType(), column.modifier());
    for (String name : ReferencedColumnFinder.names(bound)) {
      if (Objects.requireNonNull(table.column(name)).generated() == Generated.STORED) {
        throw new SqlError(
                SqlState.INVALID_OBJECT_DEFINITION,
                "cannot use generated column \"%s\" in column generation expression"
                    .formatted(name))
            .withDetail("A generated column cannot reference another generated column.");
      }
    }
    if (!ImmutableExpressions.isImmutable(bound)) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION, "generation expression is not immutable");
    }
    return bound;
  }
}
