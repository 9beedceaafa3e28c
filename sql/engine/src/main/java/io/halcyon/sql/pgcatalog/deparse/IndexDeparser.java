package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.TableStatement.CreateIndex;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DeclaredClass;
import io.halcyon.sql.catalog.Exclusion;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Deparses indexes, for `pg_get_indexdef` and the catalogs that describe an index. Stateless.
public final class IndexDeparser {
  private IndexDeparser() {}

  /// Returns the `CREATE INDEX` statement of an index, or null if no index has that OID.
  ///
  /// @param part a 1-based column number to return only that column; 0 for the whole statement
  public static @Nullable String index(
      long oid, int part, List<String> path, CatalogSnapshot catalog) {
    TableDescriptor table = DdlDeparser.tableOfIndex(oid, catalog);
    if (table == null) {
      return null;
    }
    IndexDescriptor index = DdlDeparser.indexOf(table, oid);
    int included = part - 1 - index.parts().size();
    if (part > 0 && included >= 0 && included < index.include().size()) {
      return names(table, index.include()).get(included);
    }
    if (part > 0) {
      return part <= index.parts().size()
          ? part(table, index.written().get(part - 1), path, catalog)
          : "";
    }
    return "CREATE "
        + (index.unique() ? "UNIQUE " : "")
        + "INDEX "
        + QuotedName.of(index.name())
        + (table.partitioned() ? " ON ONLY " : " ON ")
        + QuotedName.of(catalog.schemaName(table.schema()))
        + "."
        + QuotedName.of(table.name())
        + " "
        + indexClause(table, index, path, catalog);
  }

  /// Returns whether a column of an index, counted from 1, is `asc`, `nulls_first` and so on; null
  /// if there is no such column or property.
  public static @Nullable Boolean indexProperty(
      long oid, int number, String property, CatalogSnapshot catalog) {
    TableDescriptor table = DdlDeparser.tableOfIndex(oid, catalog);
    IndexDescriptor index = table == null ? null : DdlDeparser.indexOf(table, oid);
    if (index == null || number < 1 || number > index.parts().size() + index.include().size()) {
      return null;
    }
    IndexDescriptor.Part part =
        number > index.parts().size() ? null : index.parts().get(number - 1);
    if (index.vector() != null && property.equalsIgnoreCase("distance_orderable")) {
      return true;
    }
    Boolean has = property(part, property);
    return has == null ? null : has && !index.inverted();
  }

  /// @param part null for an included column
  private static @Nullable Boolean property(IndexDescriptor.@Nullable Part part, String property) {
    return switch (property.toLowerCase(Locale.ROOT)) {
      case "returnable" -> true;
      case "distance_orderable" -> false;
      case "orderable" -> part != null;
      case "search_array", "search_nulls" -> part == null ? null : true;
      case "asc" -> part == null ? null : !part.descending();
      case "desc" -> part == null ? null : part.descending();
      case "nulls_first" -> part == null ? null : part.nullsFirst();
      case "nulls_last" -> part == null ? null : !part.nullsFirst();
      default -> null;
    };
  }

  /// Returns the part of `CREATE INDEX` that follows the table name.
  static String indexClause(
      TableDescriptor table, IndexDescriptor index, List<String> path, CatalogSnapshot catalog) {
    return indexClause(table, index, false, path, catalog);
  }

  /// Returns the part of an exclusion constraint that follows `EXCLUDE`.
  static String exclusionClause(
      TableDescriptor table, IndexDescriptor index, List<String> path, CatalogSnapshot catalog) {
    return indexClause(table, index, true, path, catalog);
  }

  /// Returns the name of the PostgreSQL access method that corresponds to an index.
  public static String method(TableDescriptor table, IndexDescriptor index) {
    VectorIndexOptions vector = index.vector();
    if (vector != null) {
      return vector.method().sqlName();
    }
    DeclaredClass declared = index.parts().getFirst().declared();
    if (declared != null) {
      return declared.method();
    }
    boolean gist =
        (index.excludes() && index.parts().getLast().operator() != Exclusion.Operator.EQUAL)
            || Lists.any(index.parts(), part -> part.typeIn(table).equals(Types.POINT));
    return index.inverted() ? "gin" : gist ? "gist" : "btree";
  }

  private static String indexClause(
      TableDescriptor table,
      IndexDescriptor index,
      boolean asConstraint,
      List<String> path,
      CatalogSnapshot catalog) {
    List<String> parts = new ArrayList<>();
    for (IndexDescriptor.Part one : index.written()) {
      String order = one.descending() ? " DESC" : "";
      boolean usual = one.nullsFirst() == one.descending();
      String nulls = usual ? "" : one.nullsFirst() ? " NULLS FIRST" : " NULLS LAST";
      String text = part(table, one, path, catalog);
      boolean implied = one.declared() != null && one.declared().collates();
      if (one.collation() != null && one.collation().explicit() && !implied) {
        text += DdlDeparser.collateClause(one.collation(), path, catalog);
      }
      parts.add(
          asConstraint
              ? exclusionElement(text, one, one.typeIn(table), method(table, index), path, catalog)
              : text + operatorClass(one, table, path, catalog) + order + nulls);
    }
    String where =
        index.predicate() == null
            ? ""
            : " WHERE ("
                + ExpressionDeparser.deparse(
                    index.predicate(), ExpressionDeparser.NameScope.table(table), path, catalog)
                + ")";
    return "USING "
        + method(table, index)
        + " ("
        + String.join(", ", parts)
        + ")"
        + include(table, index)
        + (index.nullsNotDistinct() ? " NULLS NOT DISTINCT" : "")
        + (index.local() ? CreateIndex.LOCAL_COMMENT : withClause(parameters(index)))
        + where;
  }

  /// Returns the parameters that an index was created with.
  public static Map<String, ?> parameters(IndexDescriptor index) {
    VectorIndexOptions vector = index.vector();
    return vector != null ? vector.parameters() : index.local() ? Map.of("local", true) : Map.of();
  }

  private static String withClause(Map<String, ?> parameters) {
    StringJoiner clause = new StringJoiner(", ", " WITH (", ")").setEmptyValue("");
    parameters.forEach((name, value) -> clause.add(name + "='" + value + "'"));
    return clause.toString();
  }

  private static String operatorClass(
      IndexDescriptor.Part part,
      TableDescriptor table,
      List<String> path,
      CatalogSnapshot catalog) {
    DeclaredClass declared = part.declared();
    if (declared != null) {
      String name = declared.name();
      Extension extension = declared.extension(part.typeIn(table));
      StringJoiner options = new StringJoiner(", ", " (", ")").setEmptyValue("");
      declared.options().forEach((key, value) -> options.add(key + "='" + value + "'"));
      return name == null
          ? ""
          : " "
              + (extension == null
                  ? name
                  : InstalledExtensions.of(catalog).name(extension, name, path))
              + options;
    }
    OperatorClass terms = part.terms();
    if (terms == OperatorClass.GIN_TRGM_OPS) {
      return " " + InstalledExtensions.of(catalog).name(Extension.PG_TRGM, terms.sqlName(), path);
    }
    VectorIndexOptions vector = part.vector();
    if (terms != null && vector != null) {
      return vector.method().isDefault(terms)
          ? ""
          : " " + InstalledExtensions.of(catalog).name(Extension.VECTOR, terms.sqlName(), path);
    }
    return terms == null || terms.isUsual() ? "" : " " + terms.sqlName();
  }

  /// Returns a part of an exclusion constraint with its operator.
  private static String exclusionElement(
      String text,
      IndexDescriptor.Part part,
      SqlType type,
      String method,
      List<String> path,
      CatalogSnapshot catalog) {
    String symbol = part.operator().symbol();
    if (!type.equals(Types.CITEXT)) {
      return text + " WITH " + symbol;
    }
    // PostgreSQL has no GiST operator class for citext.
    if (method.equals("gist")) {
      return "lower(%s) WITH %s".formatted(text, symbol);
    }
    InstalledExtensions installed = InstalledExtensions.of(catalog);
    return installed.isOnPath(Extension.CITEXT, path)
        ? text + " WITH " + symbol
        : "%s WITH OPERATOR(%s.%s)"
            .formatted(text, QuotedName.of(installed.schemaOf(Extension.CITEXT)), symbol);
  }

  static String include(TableDescriptor table, IndexDescriptor index) {
    return index.include().isEmpty()
        ? ""
        : " INCLUDE (" + String.join(", ", names(table, index.include())) + ")";
  }

  public static String part(
      TableDescriptor table,
      IndexDescriptor.Part part,
      List<String> path,
      CatalogSnapshot catalog) {
    String expression = part.expression();
    if (expression == null) {
      return QuotedName.of(table.columnById(part.column()).name());
    }
    String text =
        ExpressionDeparser.deparse(
            expression, ExpressionDeparser.NameScope.table(table), path, catalog);
    boolean call = new Parser(ParserConfig.DEFAULT).expression(text) instanceof Expression.Call;
    return call ? text : "(" + text + ")";
  }

  static List<String> names(TableDescriptor table, List<Integer> columns) {
    return columns.stream().map(id -> QuotedName.of(table.columnById(id).name())).toList();
  }
}
