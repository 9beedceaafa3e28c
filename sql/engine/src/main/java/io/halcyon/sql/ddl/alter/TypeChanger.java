package io.halcyon.sql.ddl.alter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.dependency.DependentPolicies;
import io.halcyon.sql.ddl.dependency.DependentViews;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ColumnRules;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.edit.TableRewritePlan;
import io.halcyon.sql.ddl.expression.ImmutableExpressions;
import io.halcyon.sql.ddl.expression.ResolvedLiterals;
import io.halcyon.sql.ddl.expression.StoredCollations;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.index.CreateIndexExecutor;
import io.halcyon.sql.ddl.publication.PublishedColumns;
import io.halcyon.sql.ddl.relation.ConstraintBuilder;
import io.halcyon.sql.ddl.relation.CreateTableExecutor;
import io.halcyon.sql.ddl.relation.SequenceDdlExecutor;
import io.halcyon.sql.ddl.relation.SequenceOptions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.reference.TextResolver;
import io.halcyon.sql.table.dml.ForeignKeyTypes;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes `ALTER TABLE … ALTER COLUMN … TYPE`. The table is rewritten unless its stored values
/// and index entries stay the same. The new value is computed from the row as it was before the
/// statement.
final class TypeChanger {
  private static final Set<SqlType> TEXTS = Set.of(Types.TEXT, Types.VARCHAR);
  private static final Set<SqlType> WHOLE = Set.of(Types.INT2, Types.INT4, Types.INT8);

  private final CatalogEditor editor;
  private final TableRewritePlan plan;
  private final TableDescriptor table;
  private final ColumnDescriptor column;
  private final AlterAction.SetType set;
  private final SqlType type;
  private final int modifier;

  /// @throws SqlError if there is no such column, or no such type
  TypeChanger(CatalogEditor editor, TableDescriptor table, AlterAction.SetType set) {
    ColumnDescriptor found = table.column(set.column());
    this.plan = editor.rewritePlanFor(table);
    ColumnDescriptor old = plan.before().column(set.column());
    if (found == null || old == null || old.id() != found.id()) {
      throw DdlErrors.noColumn(table, set.column());
    }
    TypeBinder.Typed typed = new TypeBinder(editor.view()).bind(set.type());
    ColumnRules.requireStorable(typed.type(), set.column(), set.type().at());
    this.editor = editor;
    this.table = table;
    this.column = found;
    this.set = set;
    this.type =
        new StoredCollations(editor.view())
            .stored(new TypeBinder(editor.view()).collated(typed.type(), set.collation()));
    this.modifier = typed.modifier();
  }

  /// Changes the type.
  void change() {

    if (column.generated() == ColumnDescriptor.Generated.STORED && set.using() != null) {
      throw new SqlError(
              SqlState.INVALID_COLUMN_DEFINITION,
              "cannot specify USING when altering type of generated column",
              set.at())
          .withDetail("Column \"%s\" is a generated column.".formatted(column.name()));
    }
    if (column.identity()) {
      SequenceOptions.requireWholeNumbers(type, "identity column");
    }
    BoundExpression value = value();
    requireUnused();
    boolean checked = type.domain() != null && type.declaredOid() != column.sqlType().declaredOid();
    boolean same =
        !checked
            && type.hasLocaleOf(column.sqlType())
            && !column.sqlType().hasOutdatedKeys()
            && !changesDerivation()
            && (sameValues() || isUnchanged(value));
    TableDescriptor changed = typed(table, same ? column.missing() : null);
    requireForeignKeys(changed);
    if (column.identity()) {
      sequence();
    }
    editor.put(changed);
    if (!same) {
      boolean equal =
          set.using() == null && WHOLE.contains(column.sqlType()) && WHOLE.contains(type);
      if (column.generated() != ColumnDescriptor.Generated.STORED) {
        plan.setValue(column.id(), value, equal);
      }
      plan.markForRewrite();
    }
  }

  /// Adapts the table's indexes to the new types, and validates its checks, defaults and generated
  /// columns. Called after a statement's last type change, because these expressions may compare
  /// columns that change together.
  void finish() {
    try {
      TableDescriptor changed = withTypedIndexes(editor.snapshot().table(table.id()));
      var _ = new CreateTableExecutor(editor).resolveExpressions(changed, _ -> false);
      editor.put(changed);
      editor
          .transaction()
          .edit()
          .put(TextResolver.resolved(editor.snapshot().table(table.id()), editor.snapshot()));
      editor.transaction().catalogChanged();
    } catch (SqlError e) {
      // The error position refers to stored SQL, not to this statement.
      throw e.withoutPosition();
    }
  }

  private TableDescriptor withTypedIndexes(TableDescriptor changed) {
    RowExpressions expressions =
        RowExpressions.over(
            SystemTables.viewForStoredSql(editor.snapshot()), editor.session(), relation(changed));
    List<IndexDescriptor> indexes = new ArrayList<>();
    for (IndexDescriptor index : changed.indexes()) {
      IndexDescriptor typed =
          index.withPartTypes(
              text -> immutable(expressions.bind(StoredSql.parse(text)), "expression").type());
      typed =
          typed.withParts(Lists.map(typed.parts(), part -> collated(part, changed, expressions)));
      String predicate = index.predicate();
      if (predicate != null) {
        var _ = immutable(expressions.condition(StoredSql.parse(predicate)), "predicate");
      }
      CreateIndexExecutor.requireKeyTypes(changed, typed);
      indexes.add(typed);
    }
    return changed.withIndexes(indexes, changed.nextIndex());
  }

  private RelationDescriptor relation(TableDescriptor of) {
    return of.relation(editor.snapshot().schemaName(of.schema()));
  }

  /// Binds the expression that computes the column's new value.
  private BoundExpression value() {
    Expression using = set.using();
    Expression written =
        using == null ? new Expression.ColumnRef(set.at(), List.of(column.name()), false) : using;
    RowExpressions expressions =
        RowExpressions.transforming(editor.view(), editor.session(), relation(plan.before()));
    BoundExpression value = expressions.convertible(written, type, modifier);
    String display = TypeNames.display(type, modifier);
    if (value == null && using != null) {
      throw new SqlError(
              SqlState.DATATYPE_MISMATCH,
              "result of USING clause for column \"%s\" cannot be cast automatically to type %s"
                  .formatted(column.name(), type))
          .withHint("You might need to add an explicit cast.");
    }
    if (value == null) {
      throw new SqlError(
              SqlState.DATATYPE_MISMATCH,
              "column \"%s\" cannot be cast automatically to type %s"
                  .formatted(column.name(), type))
          .withHint(
              "You might need to specify \"USING %s::%s\"."
                  .formatted(Printer.print(written), display));
    }
    StoredSql.requireNoSubquery(value, "transform expression");
    return value;
  }

  /// Requires that no generated column, publication, policy, view or trigger depends on the column.
  private void requireUnused() {
    for (ColumnDescriptor other : table.columns()) {
      String text = other.defaultText();
      if (other.generated() == ColumnDescriptor.Generated.STORED
          && text != null
          && other.id() != column.id()
          && other.id() < plan.before().nextColumn()
          && uses(text)) {
        throw new SqlError(
                SqlState.FEATURE_NOT_SUPPORTED,
                "cannot alter type of a column used by a generated column")
            .withDetail(
                "Column \"%s\" is used by generated column \"%s\"."
                    .formatted(column.name(), other.name()));
      }
    }
    new PublishedColumns(editor, table).requireRetypable(column);
    List<DependentPolicies.TablePolicy> policies =
        new DependentPolicies(editor).reading(table, column);
    if (!policies.isEmpty()) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "cannot alter type of a column used in a policy definition")
          .withDetail(
              "%s depends on column \"%s\""
                  .formatted(policies.getFirst().described(), column.name()));
    }
    List<Relation> views = new DependentViews(editor, table).reading(column);
    if (!views.isEmpty()) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "cannot alter type of a column used by a view or rule")
          .withDetail(
              "rule _RETURN on %s depends on column \"%s\""
                  .formatted(views.getFirst().described(), column.name()));
    }
    CatalogSnapshot catalog = editor.snapshot();
    for (StoredText text : catalog.references().textsReading(table.id(), column.id())) {
      if (text.kind() == StoredText.Kind.TRIGGER_CONDITION && text.owner().id() == table.id()) {
        throw new SqlError(
                SqlState.FEATURE_NOT_SUPPORTED,
                "cannot alter type of a column used in a trigger definition")
            .withDetail(
                "trigger %s on table %s depends on column \"%s\""
                    .formatted(
                        Lists.filter(table.triggers(), each -> each.id() == text.slot().id())
                            .getFirst()
                            .name(),
                        table.name(),
                        column.name()));
      }
      if (text.owner() instanceof FunctionDescriptor function) {
        throw new SqlError(
                SqlState.FEATURE_NOT_SUPPORTED,
                "cannot alter type of a column used by a function or procedure")
            .withDetail(
                "function %s depends on column \"%s\""
                    .formatted(catalog.routines().described(function), column.name()));
      }
    }
  }

  private boolean uses(String expression) {
    BoundExpression bound =
        RowExpressions.over(
                SystemTables.viewForStoredSql(editor.snapshot()), editor.session(), relation(table))
            .bind(StoredSql.parse(expression));
    return uses(bound);
  }

  private boolean uses(BoundExpression expression) {
    return (expression instanceof BoundExpression.Column of && of.name().equals(column.name()))
        || BoundTrees.anyChild(expression, this::uses);
  }

  /// `COLLATE "C"` sorts like no collation, but overrides or conflicts with other collations in
  /// expressions.
  private boolean changesDerivation() {
    return !Objects.equals(type.collation(), column.collation())
        && Lists.any(CollationDescriptor.in(table), Collation::linguistic);
  }

  /// Derives the collation of an expression again, unless the index names one.
  private IndexDescriptor.Part collated(
      IndexDescriptor.Part part, TableDescriptor changed, RowExpressions expressions) {
    SqlType stored = part.typeIn(changed);
    String text = part.expression();
    if (!stored.collatable()) {
      return part.collated(null);
    }
    if (text == null || (part.collation() != null && part.collation().explicit())) {
      return part;
    }
    SqlType derived = expressions.bind(StoredSql.parse(text)).type();
    // Keys that are not rewritten must keep their collation version.
    return stored.hasOutdatedKeys() && derived.collatesLike(stored)
        ? part
        : new StoredCollations(editor.view()).ofPart(part, derived, changed);
  }

  private boolean isUnchanged(BoundExpression value) {
    return value instanceof BoundExpression.Column of
        && of.name().equals(column.name())
        && type.equals(column.sqlType())
        && modifier == column.modifier();
  }

  /// Returns whether the stored values are valid and identical under the new type.
  private boolean sameValues() {
    boolean wider =
        modifier < 0
            || (column.sqlType().equals(Types.VARCHAR)
                && column.modifier() >= 0
                && modifier >= column.modifier());
    return set.using() == null && TEXTS.contains(column.sqlType()) && TEXTS.contains(type) && wider;
  }

  /// Returns the table with the column's new type, and its checks and indexes rewritten to keep
  /// their meaning.
  private TableDescriptor typed(TableDescriptor of, @Nullable String missing) {
    ColumnDescriptor made =
        new ColumnDescriptor(
            column.id(),
            column.name(),
            type,
            modifier,
            column.notNull(),
            null,
            column.generated(),
            column.hidden(),
            missing,
            column.comment());
    TableDescriptor changed =
        ((TableDescriptor) StoredTexts.rewritten(of, this::withNames))
            .changing(column.id(), known -> made.withDefault(defaultText(known), made.generated()));
    return (TableDescriptor)
        StoredTexts.rewritten(
            changed,
            text ->
                switch (text.kind()) {
                  case CHECK, INDEX_EXPRESSION, INDEX_PREDICATE -> withCasts(text.sql(), changed);
                  default -> text.sql();
                });
  }

  /// As in PostgreSQL, the expressions that read the column choose their functions and operators
  /// again. The column's default gets a cast. {@link #finish} gives them ids.
  private String withNames(StoredText text) {
    boolean concerned =
        switch (text.kind()) {
          case CHECK, INDEX_EXPRESSION, INDEX_PREDICATE -> text.hasIds() && uses(text.sql());
          case COLUMN_DEFAULT -> text.slot().id() == column.id();
          default -> false;
        };
    CatalogView reader = TextPrinter.withSchemas(editor.snapshot()).reader();
    return concerned
        ? new TextPrinter(reader, text.kind() == StoredText.Kind.COLUMN_DEFAULT).print(text)
        : text.sql();
  }

  /// Returns an expression with casts added to literals that would otherwise resolve to a different
  /// type. A `varchar` column was implicitly cast to text for each operator, so that cast becomes
  /// explicit.
  private String withCasts(String text, TableDescriptor changed) {
    if (TEXTS.contains(column.sqlType()) && TEXTS.contains(type)) {
      return text;
    }
    Expression written =
        StoredSql.parse(column.sqlType().equals(Types.VARCHAR) ? asText(text) : text);
    ResolvedLiterals before = literals(written, table);
    ResolvedLiterals after = literals(written, changed);
    return StoredSql.print(
        written,
        new Spelling() {
          @Override
          public @Nullable String insteadOf(Expression part) {
            if (!(part instanceof Expression.StringLiteral(var at, String value))) {
              return null;
            }
            SqlType was = before.type(at, value);
            return was == null || keepsValue(was, after.type(at, value)) ? null : cast(part, was);
          }
        });
  }

  /// A needless cast would keep an index from matching the statements that repeat its predicate.
  private static boolean keepsValue(SqlType was, @Nullable SqlType now) {
    return was.equals(now) || (was.equals(Types.DATE) && Types.TIMESTAMP.equals(now));
  }

  /// Returns an expression in which the column is cast to text, unless it is cast or tested for
  /// NULL.
  private String asText(String expression) {
    return StoredSql.print(
        StoredSql.parse(expression),
        new Spelling() {
          @Override
          public @Nullable String insteadOf(Expression part) {
            return switch (part) {
              case Expression.Cast cast when isColumn(cast.operand()) -> Printer.print(part);
              case Expression.Is test when isColumn(test.operand()) -> Printer.print(part);
              default -> isColumn(part) ? cast(part, Types.TEXT) : null;
            };
          }
        });
  }

  private boolean isColumn(Expression part) {
    return part instanceof Expression.ColumnRef(_, List<String> parts, boolean star)
        && !star
        && parts.equals(List.of(column.name()));
  }

  /// Uses the `pg_type` names of built-in types, because a cast to `character` or `bit` would
  /// truncate the value.
  private String cast(Expression operand, SqlType to) {
    String name =
        to.oid() < CatalogSnapshot.FIRST_USER_ID
            ? QuotedName.of(to.name())
            : DdlDeparser.typeName(to.declaredAs(null), List.of(), editor.snapshot());
    return "CAST(%s AS %s)".formatted(Printer.print(operand), name);
  }

  /// Returns the resolved literals of an expression; empty if it does not bind.
  private ResolvedLiterals literals(Expression expression, TableDescriptor of) {
    ResolvedLiterals literals = new ResolvedLiterals();
    RowExpressions expressions =
        RowExpressions.over(
            SystemTables.viewForStoredSql(editor.snapshot()), editor.session(), relation(of));
    expressions.onLiteral(literals::add);
    try {
      var _ = expressions.bind(expression);
      return literals;
    } catch (SqlError _) {
      return new ResolvedLiterals();
    }
  }

  /// Rechecks immutability: with a new column type, the same text may resolve to a
  /// session-dependent function.
  private static BoundExpression immutable(BoundExpression bound, String what) {
    if (!ImmutableExpressions.isImmutable(bound)) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION, CreateIndexExecutor.notImmutable(what));
    }
    return bound;
  }

  /// Returns the column's default, whose uncoerced expression must be assignable to the new type. A
  /// string literal has the old type.
  private @Nullable String defaultText(ColumnDescriptor named) {
    String text = named.defaultText();
    boolean sameType = type.equals(column.sqlType());
    if (text == null || sameType || column.generated() == ColumnDescriptor.Generated.STORED) {
      return text;
    }
    boolean literal = StoredSql.parse(text) instanceof Expression.StringLiteral;
    String meant = literal ? text + "::" + typeName() : text;
    RowExpressions expressions =
        RowExpressions.over(
            SystemTables.viewForStoredSql(editor.snapshot()), editor.session(), null);
    if (expressions.convertible(StoredSql.parse(meant), type, modifier) == null) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "default for column \"%s\" cannot be cast automatically to type %s"
              .formatted(column.name(), type));
    }
    return TEXTS.contains(column.sqlType()) ? text : meant;
  }

  private String typeName() {
    SqlType old = column.sqlType();
    return old.details() == null
        ? TypeNames.display(old, column.modifier())
        : DdlDeparser.typeName(old, List.of(), editor.snapshot());
  }

  private boolean ofColumn(List<Integer> columns) {
    return columns.contains(column.id());
  }

  private void requireForeignKeys(TableDescriptor changed) {
    for (ForeignKeyDescriptor key : changed.foreignKeys()) {
      TableDescriptor parent =
          key.table() == changed.id()
              ? changed
              : (TableDescriptor) editor.snapshot().find(key.table());
      if (parent != null && (ofColumn(key.columns()) || parent.id() == changed.id())) {
        requireCompatible(changed, parent, key);
      }
    }
    for (TableDescriptor child : editor.snapshot().referring(changed.id())) {
      for (ForeignKeyDescriptor key : child.foreignKeys()) {
        if (child.id() != changed.id()
            && key.table() == changed.id()
            && ofColumn(key.referenced())) {
          requireCompatible(child, changed, key);
        }
      }
    }
  }

  private static void requireCompatible(
      TableDescriptor child, TableDescriptor parent, ForeignKeyDescriptor key) {
    IndexDescriptor index = parent.indexNumbered(key.index());
    if (index != null && !index.equatesLikeColumns(parent)) {
      throw SqlError.unsupported(
          "a collation that disagrees with index \"%s\", which a foreign key uses,"
              .formatted(index.name()));
    }
    for (int i = 0; i < key.columns().size(); i++) {
      ColumnDescriptor own = child.columnById(key.columns().get(i));
      ColumnDescriptor other = parent.columnById(key.referenced().get(i));
      if (!ForeignKeyTypes.areCompatible(own.sqlType(), other.sqlType())) {
        throw ConstraintBuilder.incompatibleTypes(own, other, key.name());
      }
    }
  }

  /// The sequence of an identity column has the column's type.
  private void sequence() {
    for (SequenceDescriptor sequence : editor.snapshot().sequencesOf(table.id())) {
      if (sequence.ownerColumn() == column.id()) {
        editor.transaction().edit().put(SequenceDdlExecutor.retyped(sequence, type));
      }
    }
  }
}
