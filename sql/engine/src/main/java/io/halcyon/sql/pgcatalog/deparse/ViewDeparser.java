package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bind.ColumnsRead;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.type.AsciiMarks;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Deparses a view's query into text that would recreate the same view now, under the reader's
/// search path. The stored text is as it was written; its tables may since have been renamed or
/// gained columns. An instance serves one call.
public final class ViewDeparser implements Spelling {
  private final Relation view;
  private final Query query;
  private final SessionContext session;
  private final CatalogView reader;
  private final CatalogView inside;
  // Nodes that this class generated. The same printer visits them, and they must not be replaced
  // again.
  private final Set<TableRef> generated = Collections.newSetFromMap(new IdentityHashMap<>());

  private ViewDeparser(Relation view, CatalogSnapshot catalog, SessionContext session) {
    this.view = view;
    this.query = parse(Objects.requireNonNull(view.query()));
    this.session = session;
    this.reader = new CatalogView(catalog, session.searchPath(), SystemTables.byName());
    this.inside = reader.inside(view);
  }

  /// Returns the query as `pg_get_viewdef` does.
  public static String of(Relation view, CatalogSnapshot catalog, SessionContext session) {
    ViewDeparser spelling = new ViewDeparser(view, catalog, session).withoutStars();
    String text = Printer.print(spelling.query, spelling);
    List<String> names = columnNames(catalog.described(view).outputs());
    if (!spelling.hasColumnNames(names)) {
      text =
          "SELECT %1$s FROM (%2$s) AS %3$s (%1$s)"
              .formatted(list(names), text, QuotedName.of(view.name()));
    }
    text = ExtensionNameQualifier.ofQuery(text, spelling.reader, session);
    return " " + AsciiMarks.removed(text) + ";";
  }

  /// Deparses an expression in the context of a view's query.
  public static String ofPart(
      String text, Relation view, CatalogSnapshot catalog, SessionContext session) {
    return AsciiMarks.removed(
        Printer.print(
            new Parser(ParserConfig.DEFAULT).expression(text),
            new ViewDeparser(view, catalog, session)));
  }

  /// Expands `*` if it would include columns added later. Replacing the table with a subquery also
  /// hides them, but prevents DML through the view and grouping by the primary key.
  private ViewDeparser withoutStars() {
    if (!laterColumnsMatter()) {
      return this;
    }
    String text = Printer.print(query, new ViewStarExpander(inside));
    boolean same =
        ColumnsRead.same(
            () -> QueryBinder.bind(query, inside, session),
            () -> QueryBinder.bind(parse(text), inside, session));
    return same ? new ViewDeparser(view.saying(text), reader.snapshot(), session) : this;
  }

  /// Returns whether the query's own output columns have the view's column names.
  private boolean hasColumnNames(List<String> names) {
    try {
      return names.equals(columnNames(QueryBinder.bind(query, inside, session).columns()));
    } catch (SqlError meansNothingToThisReader) {
      // For example, the query names a sequence outside the reader's search path. Explicit column
      // names are always safe.
      return false;
    }
  }

  @Override
  public TableRef table(TableRef.Relation relation) {
    RelationDescriptor resolved = inside.relation(relation.name().parts());
    if (generated.contains(relation)
        || resolved == null
        || !(reader.snapshot().find((int) resolved.id()) instanceof Relation stored)) {
      return relation;
    }
    RelationDescriptor found = reader.relation(List.of(resolved.name()));
    List<String> name =
        found != null
                && found.id() == resolved.id()
                && relation.name().parts().equals(List.of(resolved.name()))
            ? List.of(resolved.name())
            : List.of(resolved.schema(), resolved.name());
    TableRef.Alias known =
        relation.alias() == null
            ? new TableRef.Alias(relation.name().last(), List.of(), List.of())
            : relation.alias();
    List<String> seen = columnNames(resolved.outputs());
    List<String> all = columnNames(reader.snapshot().described(stored).outputs());
    if (all.size() > seen.size() && laterColumnsMatter()) {
      Query narrowed = parse("SELECT " + list(seen) + " FROM " + QuotedName.joined(name));
      generated.addAll(((Query.Select) narrowed.body()).from());
      return new TableRef.Subquery(relation.at(), false, narrowed, known);
    }
    return new TableRef.Relation(
        relation.at(),
        new QualifiedName(relation.at(), name),
        relation.only(),
        resolved.name().equals(relation.name().last()) ? relation.alias() : known,
        relation.sample());
  }

  /// Returns whether columns added after the view was created would change the query's meaning.
  private boolean laterColumnsMatter() {
    Relation seeingAll = view.finding(found -> new Relation.Found(found.id(), Integer.MAX_VALUE));
    return !ColumnsRead.same(
        () -> QueryBinder.bind(query, inside, session),
        () -> QueryBinder.bind(query, reader.inside(seeingAll), session));
  }

  /// Replaces stored relation OIDs with names, because another database would have different OIDs.
  @Override
  public @Nullable String insteadOf(Expression expression) {
    if (!(expression instanceof Expression.Cast(_, Expression.IntegerLiteral oid, var type)
        && type.name().parts().equals(List.of("pg_catalog", "regclass"))
        && reader.snapshot().find(oid.value()) instanceof Relation resolved)) {
      return null;
    }
    String name =
        QuotedName.joined(
            List.of(reader.snapshot().schemaName(resolved.schema()), resolved.name()));
    return "CAST(%s AS regclass)".formatted(QuotedLiteral.of(name));
  }

  @Override
  public List<String> column(List<String> parts) {
    if (parts.size() > 2 && isAmbiguousTableName(parts.get(parts.size() - 2))) {
      return parts;
    }
    // The table may have moved to another schema.
    return parts.subList(Math.max(0, parts.size() - 2), parts.size());
  }

  private static List<String> columnNames(List<OutputColumn> columns) {
    return columns.stream().map(OutputColumn::name).filter(name -> !name.isEmpty()).toList();
  }

  private static String list(List<String> names) {
    return names.stream().map(QuotedName::of).collect(Collectors.joining(", "));
  }

  private static Query parse(String text) {
    return (Query) Parser.stored(text);
  }

  /// Returns whether the query references same-named tables in different schemas.
  private boolean isAmbiguousTableName(String table) {
    String last = Relation.written(List.of(table));
    return view.names().entrySet().stream()
            .filter(each -> each.getKey().endsWith(last))
            .map(each -> each.getValue().id())
            .distinct()
            .count()
        > 1;
  }
}
