package io.halcyon.sql.ddl.expression;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bind.ColumnsRead;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Adds aliases to same-named tables from different schemas in a view's query, so that the stored
/// text stays valid after renames. Immutable.
///
/// @param tables the query's unaliased tables, each as schema and name
record TableNameDisambiguator(List<List<String>> tables, CatalogView names) implements Spelling {
  /// Returns the query text with the aliases added, or unchanged if they would alter its meaning.
  static String disambiguate(String text, CatalogView names, SessionContext session) {
    Query query = parse(text);

    Set<List<String>> tables = new LinkedHashSet<>();
    var _ =
        Printer.print(
            query,
            new Spelling() {
              @Override
              public TableRef table(TableRef.Relation table) {
                tables.add(qualifiedName(table, names));
                return table;
              }
            });
    String aliased =
        Printer.print(
            query,
            new TableNameDisambiguator(Lists.filter(tables, each -> !each.isEmpty()), names));
    boolean same =
        aliased.equals(text)
            || ColumnsRead.same(
                () -> QueryBinder.bind(query, names, session),
                () -> QueryBinder.bind(parse(aliased), names, session));
    return same ? aliased : text;
  }

  private static Query parse(String text) {
    return (Query) Parser.stored(text);
  }

  /// Returns the table's schema and name, or an empty list if it has an alias.
  private static List<String> qualifiedName(TableRef.Relation table, CatalogView names) {
    RelationDescriptor found = table.alias() == null ? names.relation(table.name().parts()) : null;
    return found == null ? List.of() : List.of(found.schema(), found.name());
  }

  private @Nullable String alias(List<String> table) {
    if (!tables.contains(table)) {
      return null;
    }
    List<List<String>> alike = Lists.filter(tables, each -> each.getLast().equals(table.getLast()));
    return alike.size() == 1 ? null : table.getLast() + "_" + (alike.indexOf(table) + 1);
  }

  @Override
  public TableRef table(TableRef.Relation table) {
    String alias = alias(qualifiedName(table, names));
    return alias == null
        ? table
        : new TableRef.Relation(
            table.at(),
            table.name(),
            table.only(),
            new TableRef.Alias(alias, List.of(), List.of()),
            table.sample());
  }

  @Override
  public @Nullable String insteadOf(Expression expression) {
    if (!(expression instanceof Expression.ColumnRef(_, List<String> parts, boolean star))) {
      return null;
    }
    String alias = alias(star ? parts : parts.subList(0, parts.size() - 1));
    return alias == null
        ? null
        : QuotedName.of(alias) + "." + (star ? "*" : QuotedName.of(parts.getLast()));
  }
}
