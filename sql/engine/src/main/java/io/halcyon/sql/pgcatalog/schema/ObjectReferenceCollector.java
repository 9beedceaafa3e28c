package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.ResolvedFunctions;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.CustomNames;
import io.halcyon.sql.bound.Policies;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CustomResolver;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.pgcatalog.ObjectAddress;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the objects that stored SQL references, by binding it against a catalog that records its
/// lookups. An instance serves one text.
final class ObjectReferenceCollector implements Catalog {
  private static final Pattern STRING = Pattern.compile("'([^']*)'");

  private final CatalogView names;
  private final Set<ObjectAddress> found = new LinkedHashSet<>();

  private ObjectReferenceCollector(CatalogView names) {
    this.names = names;
  }

  /// Returns the objects that a view's query references.
  static Set<ObjectAddress> ofQuery(Relation view, CatalogSnapshot catalog) {
    String query = Objects.requireNonNull(view.query());
    ObjectReferenceCollector references =
        new ObjectReferenceCollector(SystemTables.viewForStoredSql(catalog).inside(view));
    references.add(
        ResolvedFunctions.of((Query) Parser.stored(query), references, SessionContext.FOR_TEXTS));
    references.addIndexes(query);
    return references.with(Dependencies.needs(view));
  }

  /// Returns the objects that an expression references.
  ///
  /// @param binder resolves the expression's column names
  /// @param table the table that has those columns; null if there is none
  static Set<ObjectAddress> ofExpression(
      String text,
      java.util.function.Function<Catalog, RowExpressions> binder,
      @Nullable TableDescriptor table,
      CatalogSnapshot catalog) {
    ObjectReferenceCollector references =
        new ObjectReferenceCollector(SystemTables.viewForStoredSql(catalog));
    Expression expression = new Parser(ParserConfig.DEFAULT).expression(text);
    references.add(binder.apply(references).resolutions(expression));
    if (table != null) {
      references.addColumns(expression, table);
    }
    return references.with(RegclassIds.regclassIds(text));
  }

  private void add(ResolvedFunctions calls) {
    calls.userFunctions().forEach(id -> found.add(ObjectClass.FUNCTION.at(id)));
  }

  /// These expressions have no subqueries, so every column name belongs to the table.
  private void addColumns(Expression expression, TableDescriptor table) {
    var _ =
        Printer.print(
            expression,
            new Spelling() {
              @Override
              public List<String> column(List<String> parts) {
                ColumnDescriptor column = table.column(parts.getLast());
                if (column != null) {
                  found.add(ObjectAddress.ofColumn(table.id(), column.id()));
                }
                return parts;
              }
            });
  }

  /// A stored query references an index by a schema-qualified string literal.
  private void addIndexes(String query) {
    for (Matcher string = STRING.matcher(query); string.find(); ) {
      List<String> name = QuotedName.parts(string.group(1));
      TableDescriptor table = name.size() == 2 ? names.tableOfIndex(name) : null;
      IndexDescriptor index = table == null ? null : table.index(name.getLast());
      if (index != null) {
        found.add(ObjectClass.RELATION.at(index.id()));
      }
    }
  }

  /// Returns the objects found, plus those of the given relations for which no column was found.
  private Set<ObjectAddress> with(List<Integer> relations) {
    for (int id : relations) {
      if (names.snapshot().find(id) instanceof Relation
          && found.stream().noneMatch(each -> each.id() == id)) {
        found.add(ObjectClass.RELATION.at(id));
      }
    }
    return found;
  }

  /// Presents a view as a table, because its query's references are the view's own dependencies.
  @Override
  public @Nullable RelationDescriptor relation(List<String> name) {
    RelationDescriptor meant = names.relation(name);
    return meant == null || meant.definition() == null
        ? meant
        : new RelationDescriptor(
            meant.id(),
            meant.version(),
            meant.schema(),
            meant.name(),
            meant.columns(),
            RelationDescriptor.Kind.TABLE,
            null);
  }

  @Override
  public @Nullable SqlType type(List<String> name) {
    SqlType type = names.type(name);
    if (type != null) {
      found.add(ObjectClass.TYPE.at(type.declaredOid()));
    }
    return type;
  }

  @Override
  public @Nullable Collation collation(List<String> name) {
    Collation collation = names.collation(name);
    if (collation != null) {
      found.add(ObjectClass.COLLATION.at(collation.oid()));
    }
    return collation;
  }

  @Override
  public @Nullable Collation defaultCollation() {
    return names.defaultCollation();
  }

  @Override
  public List<Function> functions(List<String> name) {
    names
        .rangeConstructors(name)
        .forEach(each -> found.add(ObjectClass.TYPE.at(each.result().oid())));
    return names.functions(name);
  }

  @Override
  public List<Operator> operators(List<String> schema, String symbol, boolean prefix) {
    return names.operators(schema, symbol, prefix);
  }

  @Override
  public CustomNames customNames() {
    return CustomResolver.of(
        names, null, _ -> false, (object, _) -> found.add(ObjectClass.of(object).at(object.id())));
  }

  @Override
  public boolean hasSchema(String name) {
    return names.hasSchema(name);
  }

  @Override
  public ColumnUse columnUse(RelationDescriptor relation, long view, Policies.Command command) {
    Descriptor stored = names.snapshot().find((int) relation.id());
    return place -> {
      if (place >= 0 && stored != null) {
        int number =
            stored instanceof TableDescriptor table ? table.columns().get(place).id() : place + 1;
        found.add(ObjectAddress.ofColumn(relation.id(), number));
      }
    };
  }

  @Override
  public void aggregated(Function aggregate) {
    if (aggregate.isOfUsers()) {
      found.add(ObjectClass.FUNCTION.at(aggregate.id()));
    }
  }
}
