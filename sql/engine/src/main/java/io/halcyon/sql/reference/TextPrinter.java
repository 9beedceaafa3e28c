package io.halcyon.sql.reference;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bind.ColumnNames;
import io.halcyon.sql.bind.RowFields;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.printer.Printer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Prints stored SQL with the names that its objects have now, so that it would recreate the same
/// meaning under a reader's search path (docs/internals/stored-sql.md#printing). A `regclass` value
/// of a relation keeps its id. Immutable.
///
/// @param castsArguments whether calls of overloaded functions and operators get the casts that
///   select them
public record TextPrinter(CatalogView reader, boolean castsArguments) {
  public TextPrinter(CatalogView reader) {
    this(reader, true);
  }

  /// Returns a printer that gives every user's object its schema.
  public static TextPrinter withSchemas(CatalogSnapshot catalog) {
    return new TextPrinter(new CatalogView(catalog, List.of(), SystemTables.byName()));
  }

  /// Returns an object whose texts have names instead of ids, in the form of release 0.4.0.
  public static Descriptor withNames(Descriptor object, CatalogSnapshot catalog) {
    CatalogSnapshot database = catalog.in(catalog.databaseOf(object));
    Descriptor named = object;
    if (object instanceof Relation view
        && view.query() != null
        && !IdName.in(view.query()).isEmpty()) {
      named = (Descriptor) view.finding(Relation.named(view.uses(), database));
    }
    if (named instanceof TableDescriptor table && !table.security().policies().isEmpty()) {
      named =
          table.secured(
              table
                  .security()
                  .changing(policy -> policy.changing(each -> withNames(each, database))));
    }
    return StoredTexts.rewritten(named, withSchemas(database)::print);
  }

  private static Policy.Condition withNames(Policy.Condition condition, CatalogSnapshot catalog) {
    List<Integer> relations = condition.names().values().stream().map(Policy.Used::id).toList();
    return IdName.in(condition.text()).isEmpty()
        ? condition
        : Policy.Condition.reading(condition.text(), relations, catalog);
  }

  /// Prints a text of any kind. One without ids stays as it is.
  public String print(StoredText text) {
    if (!text.hasIds()) {
      return text.sql();
    }
    return text.kind().hasStatements()
        ? String.join(";\n", statements(text.sql(), text.owner()))
        : expression(text.sql(), text.owner() instanceof Relation table ? table : null);
  }

  /// @param table the one that has the expression, if any
  public String expression(String stored, @Nullable Relation table) {
    if (IdName.in(stored).isEmpty()) {
      return stored;
    }
    Expression parsed = new Parser(ParserConfig.DEFAULT).expression(stored);
    ItemNames items = new ItemNames(reader, table, List.of(), each -> Printer.print(parsed, each));
    return RegclassIds.withStoredRelations(Printer.print(parsed, new NameSpelling(this, items)));
  }

  /// Prints the statements of a body, or a view's query.
  public List<String> statements(String stored, Descriptor owner) {
    return Lists.map(Parser.storedScript(stored), each -> statement(each, owner));
  }

  /// Prints one of the {@link #statements}.
  public String statement(Statement stored, Descriptor owner) {
    List<String> parameters =
        owner instanceof FunctionDescriptor function
            ? Lists.map(function.parameters(), FunctionDescriptor.Parameter::name)
            : List.of();
    return statement(stored, parameters);
  }

  private String statement(Statement stored, List<String> parameters) {
    ItemNames items = new ItemNames(reader, null, parameters, each -> Printer.print(stored, each));
    return Printer.print(stored, new NameSpelling(this, items));
  }

  /// Prints a view's query so that its columns have the view's names.
  public String query(String stored, Relation view) {
    List<String> names = List.copyOf(view.numberedColumns().values());
    Query query = (Query) Parser.stored(stored);
    Query labelled = labelled(query, names);
    if (labelled != null) {
      return statement(labelled, List.of());
    }
    return "SELECT %1$s FROM (%2$s) AS %3$s (%1$s)"
        .formatted(
            String.join(", ", Lists.map(names, QuotedName::of)),
            statement(query, List.of()),
            QuotedName.of(view.name()));
  }

  /// Returns null if the query has no select list that could take the names.
  private static @Nullable Query labelled(Query query, List<String> names) {
    Query.Body body =
        switch (query.body()) {
          case Query.Select select -> labelled(select, names);
          case Query.SetOperation operation -> labelled(operation.chain(), names);
          case Query.Values values when isNamedLikeValues(names) -> values;
          case Query.Values _, Query.Table _ -> null;
        };
    return body == null
        ? null
        : new Query(
            query.at(), query.with(), body, query.orderBy(), query.limit(), query.locking());
  }

  private static boolean isNamedLikeValues(List<String> names) {
    return IntStream.range(0, names.size()).allMatch(i -> names.get(i).equals("column" + (i + 1)));
  }

  private static Query.@Nullable Body labelled(List<Query.SetOperation> links, List<String> names) {
    Query left = labelled(links.getFirst().left(), names);
    if (left == null) {
      return null;
    }
    for (Query.SetOperation link : links) {
      var operation =
          new Query.SetOperation(link.at(), link.operator(), link.all(), left, link.right());
      left = new Query(link.at(), null, operation, List.of(), null, List.of());
    }
    return left.body();
  }

  private static Query.@Nullable Body labelled(Query.Select select, List<String> names) {
    if (select.items().size() != names.size()
        || Lists.any(select.items(), each -> RowFields.starred(each.expression()) != null)) {
      return null;
    }
    List<Query.Item> items = new ArrayList<>();
    for (Query.Item item : select.items()) {
      items.add(new Query.Item(item.at(), item.expression(), names.get(items.size())));
    }
    return new Query.Select(
        select.at(),
        select.distinct(),
        items,
        select.into(),
        select.from(),
        select.asOf(),
        select.where(),
        select.groupBy(),
        select.having(),
        select.windows());
  }

  /// Returns the name of an index column that has a stored expression.
  public static String columnName(String stored, TableDescriptor table, CatalogSnapshot catalog) {
    String named = withSchemas(catalog).expression(stored, table);
    return ColumnNames.of(new Parser(ParserConfig.DEFAULT).expression(named))
        .replace("?column?", "expr");
  }
}
