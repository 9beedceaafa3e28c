package io.halcyon.sql.reference;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.SpecialForm;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bind.ColumnNames;
import io.halcyon.sql.bind.CurrentFields;
import io.halcyon.sql.bind.ExplicitForms;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IdNames;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.text.StableText;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Replaces the ids of stored SQL with names. An instance serves one statement or expression.
final class NameSpelling implements Spelling {
  private static final Position GENERATED = ExplicitForms.GENERATED;
  private static final String UNNAMED = "?column?";

  private final CatalogView reader;
  private final CatalogSnapshot catalog;
  private final IdNames ids;
  private final ItemNames items;
  private final boolean castsArguments;
  private final Set<Expression> rowFields = Collections.newSetFromMap(new IdentityHashMap<>());

  NameSpelling(TextPrinter printer, ItemNames items) {
    this.reader = printer.reader();
    this.catalog = reader.snapshot();
    this.ids = new IdNames(catalog);
    this.items = items;
    this.castsArguments = printer.castsArguments();
  }

  /// Only a temporary object can outlast what it uses.
  private static String dropped(IdName id) {
    return "dropped " + id.id();
  }

  @Override
  public @Nullable String insteadOf(Expression expression) {
    if (expression.at().offset() == GENERATED.offset()) {
      return null;
    }
    Expression other =
        switch (expression) {
          case Expression.ColumnRef column when column.parts().contains(IdName.WHOLE_ROW) ->
              wholeRow(column);
          case Expression.Row row -> {
            rowFields.addAll(row.fields());
            yield null;
          }
          case Expression.Indirection selection ->
              new Expression.Indirection(GENERATED, selection.base(), path(selection.path()));
          case Expression.TypedLiteral literal when IdName.is(literal.type().name().last()) ->
              new Expression.StringLiteral(
                  GENERATED,
                  literal(IdName.required(literal.type().name().last()), literal.value()));
          case Expression.Call call
              when IdName.is(call.function().last(), IdName.Kind.CONSTRUCTOR) -> {
            SqlType type = catalog.findType(IdName.required(call.function().last()).id());
            yield type == null ? null : CurrentFields.row(call, type);
          }
          default -> castsArguments ? new ArgumentCasts(ids).apply(expression) : null;
        };
    return other == null ? null : Printer.print(other, this);
  }

  /// A column of the same name would take `item`, and a select list or a row would expand `item.*`.
  private Expression wholeRow(Expression.ColumnRef stored) {
    String item = items.of(stored.parts().getFirst());
    var starred = new Expression.ColumnRef(GENERATED, List.of(item), true);
    if (items.isTriggerRow(stored.parts().getFirst()) && !rowFields.contains(stored)) {
      return starred;
    }
    return items.isColumn(item)
        ? new Expression.SpecialCall(GENERATED, SpecialForm.COALESCE, List.of(starred))
        : new Expression.ColumnRef(GENERATED, List.of(item), false);
  }

  private String literal(IdName id, String stored) {
    if (id.kind() != IdName.Kind.VALUE) {
      return Objects.requireNonNullElse(
          ObjectLiterals.text(id, stored, catalog), Integer.toString(id.id()));
    }
    SqlType type = catalog.findType(id.id());
    return type == null
        ? dropped(id)
        : TextFormats.write(type, StableText.read(type, stored), SessionContext.FOR_TEXTS);
  }

  @Override
  public List<String> column(List<String> parts) {
    if (parts.size() != 2) {
      return Lists.map(parts, this::part);
    }
    String column = part(parts.getLast());
    return items.isOnlyItem(parts.getFirst())
        ? List.of(column)
        : List.of(items.of(parts.getFirst()), column);
  }

  private String part(String stored) {
    IdName id = IdName.of(stored);
    return id == null ? stored : Objects.requireNonNullElse(ids.partName(id), dropped(id));
  }

  private List<Accessor> path(List<Accessor> stored) {
    return Lists.map(
        stored,
        step ->
            step instanceof Accessor.Field(String name) ? new Accessor.Field(part(name)) : step);
  }

  @Override
  public DataStatement.Target target(DataStatement.Target target) {
    return new DataStatement.Target(target.at(), part(target.column()), path(target.path()));
  }

  @Override
  public String constraint(String name, Position at) {
    return part(name);
  }

  @Override
  public List<Query.Item> items(List<Query.Item> written) {
    return Lists.map(
        written,
        item ->
            Objects.equals(item.label(), derivedName(item.expression()))
                ? new Query.Item(item.at(), item.expression(), null)
                : item);
  }

  /// Returns the name of an expression's column once it is printed; null if that is not known.
  private @Nullable String derivedName(Expression stored) {
    String name = ColumnNames.of(stored);
    IdName id = IdName.of(name);
    if (id == null) {
      return name;
    }
    if (stored instanceof Expression.TypedLiteral) {
      return UNNAMED;
    }
    return switch (id.kind()) {
      case PART -> part(name);
      case CONSTRUCTOR -> "row";
      case WHOLE_ROW ->
          stored instanceof Expression.ColumnRef row ? ColumnNames.of(wholeRow(row)) : null;
      case TYPE -> type(new QualifiedName(GENERATED, List.of(name))).last();
      default -> qualified(new QualifiedName(GENERATED, List.of(name))).last();
    };
  }

  /// Returns the schema and name of an object by id, and any other name as it was written.
  private QualifiedName qualified(QualifiedName name) {
    IdName id = IdName.of(name.last());
    Descriptor object = ids.object(name.parts());
    List<String> parts =
        id == null
            ? Lists.filter(name.parts(), each -> !IdName.is(each))
            : object == null ? List.of(dropped(id)) : ids.qualifiedName(object);
    return new QualifiedName(name.at(), parts);
  }

  private static QualifiedName unqualified(QualifiedName name) {
    return new QualifiedName(name.at(), List.of(name.last()));
  }

  @Override
  public QualifiedName relation(QualifiedName name) {
    QualifiedName whole = qualified(name);
    RelationDescriptor meant = reader.relation(name.parts());
    RelationDescriptor found = reader.relation(List.of(whole.last()));
    // With an empty path, the text may be bound by a session that has temporary tables.
    boolean hasPath = Lists.any(reader.searchPath(), schema -> !schema.startsWith("pg_"));
    return hasPath
            && meant != null
            && found != null
            && found.id() == meant.id()
            && !items.isCommonTable(whole.last())
        ? unqualified(whole)
        : whole;
  }

  @Override
  public TableRef.@Nullable Alias alias(TableRef item, TableRef.@Nullable Alias written) {
    if (written == null || written.name() == null) {
      return written;
    }
    String name = items.of(written.name());
    return item instanceof TableRef.Relation table
            && written.columns().isEmpty()
            && qualified(table.name()).last().equals(name)
        ? null
        : new TableRef.Alias(name, items.columnAliases(written), written.typedColumns());
  }

  @Override
  public @Nullable String targetAlias(QualifiedName table, @Nullable String written) {
    return written == null || items.of(written).equals(qualified(table).last())
        ? null
        : items.of(written);
  }

  @Override
  public QualifiedName locked(QualifiedName item) {
    return new QualifiedName(item.at(), List.of(items.of(item.last())));
  }

  @Override
  public QualifiedName type(QualifiedName name) {
    QualifiedName whole = qualified(name);
    IdName id = IdName.of(name.last());
    SqlType type = id == null ? null : catalog.findType(id.id());
    if (type == null) {
      return whole;
    }
    if (!ids.typeName(type, GENERATED).arrayBounds().isEmpty()) {
      return new QualifiedName(name.at(), List.of(whole.parts().getFirst(), "_" + whole.last()));
    }
    List<String> last = List.of(whole.last());
    SqlType found = Catalog.BUILT_IN.type(last) == null ? reader.type(last) : null;
    return found != null && found.declaredOid() == type.declaredOid() ? unqualified(whole) : whole;
  }

  @Override
  public QualifiedName function(QualifiedName name) {
    QualifiedName whole = qualified(name);
    List<String> parts = whole.parts();
    if (parts.size() > 1 || IdName.is(name.last())) {
      return whole;
    }
    List<Function> builtIn = Catalog.BUILT_IN.functions(parts);
    SqlType cast = Catalog.BUILT_IN.type(parts);
    boolean couldBeCaptured =
        builtIn.isEmpty()
            ? cast != null && !Extension.has(cast)
            : Extension.ofFunctions(name.last()) == null
                && !catalog.routines().named(name.last()).isEmpty();
    return couldBeCaptured
        ? new QualifiedName(name.at(), List.of("pg_catalog", name.last()))
        : whole;
  }

  @Override
  public QualifiedName collation(QualifiedName name) {
    return qualified(name);
  }

  @Override
  public OperatorName operator(OperatorName name, Position at) {
    if (name.schema().isEmpty()) {
      return couldBeCaptured(name.symbol())
          ? new OperatorName(List.of("pg_catalog"), name.symbol(), true)
          : name;
    }
    List<String> schema =
        ids.object(name.schema()) instanceof OperatorDescriptor own
            ? List.of(catalog.schemaName(own.schema()))
            : Lists.filter(name.schema(), each -> !IdName.is(each));
    return new OperatorName(schema, name.symbol(), true);
  }

  /// Returns whether a user's operator of a symbol takes built-in types.
  private boolean couldBeCaptured(String symbol) {
    return Lists.any(
        catalog.customObjects().operators(),
        each ->
            each.name().equals(symbol)
                && each.types().stream()
                    .allMatch(oid -> oid == 0 || catalog.definerOf(oid) == null));
  }
}
