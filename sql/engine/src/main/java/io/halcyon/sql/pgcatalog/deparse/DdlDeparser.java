package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint.ActionKind;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.DeclaredClass;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.Exclusion;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.pgcatalog.ObjectDirectory;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Deparses catalog objects into SQL, for `pg_get_indexdef` and related functions. Stateless.
public final class DdlDeparser {
  /// Matches a domain's `value` keyword, or a string literal or quoted identifier, which is
  /// skipped.
  private static final Pattern VALUE =
      Pattern.compile("'(?:[^']|'')*'|(?<!\\.)\"value\"|\"[^\"]*\"|(?<![\\w$.])value(?![\\w$])");

  /// The start of the OID range reserved for index-backed constraints.
  private static final int CONSTRAINTS_FROM = 1 << 30;

  private DdlDeparser() {}

  public static int constraintId(IndexDescriptor index) {
    return CONSTRAINTS_FROM + index.id();
  }

  /// Returns the objects that may have the constraint with an OID.
  private static List<Descriptor> withConstraint(int oid, CatalogSnapshot catalog) {
    return Stream.of(oid, oid - CONSTRAINTS_FROM)
        .flatMap(id -> catalog.withPart(id).stream())
        .toList();
  }

  /// Returns whether a relation's unqualified name resolves to it, or null if it does not exist.
  public static @Nullable Boolean isVisible(long oid, List<String> path, CatalogSnapshot catalog) {
    Descriptor found = catalog.find((int) oid);
    if (found instanceof Relation relation) {
      return isVisible(relation, path, catalog);
    }
    RelationDescriptor system = SystemTables.find(oid);
    if (system != null) {
      return system.schema().equals("pg_catalog") || path.contains(system.schema());
    }
    CompositeDescriptor type = CompositeDescriptor.ofRelation((int) oid, catalog);
    if (type != null) {
      return path.contains(catalog.schemaName(type.schema()));
    }
    TableDescriptor table = tableOfIndex(oid, catalog);
    return table == null ? null : path.contains(catalog.schemaName(table.schema()));
  }

  private static boolean isVisible(Relation relation, List<String> path, CatalogSnapshot catalog) {
    for (String name : path) {
      SchemaDescriptor schema = catalog.schema(name);
      Relation found = schema == null ? null : catalog.relation(schema.id(), relation.name());
      if (found != null) {
        return found.id() == relation.id();
      }
    }
    return false;
  }

  /// Returns the columns that are not hidden.
  public static List<ColumnDescriptor> visibleColumns(TableDescriptor table) {
    return table.columns().stream().filter(column -> !column.hidden()).toList();
  }

  /// Returns the user-visible indexes, which excludes the index of a hidden primary key.
  public static List<IndexDescriptor> visibleIndexes(TableDescriptor table) {
    return table.indexes().stream()
        .filter(index -> !index.primary() || table.hasPrimaryKey())
        .toList();
  }

  /// Returns the table of the index with an OID, or null if there is none.
  public static @Nullable TableDescriptor tableOfIndex(long oid, CatalogSnapshot catalog) {
    for (Descriptor descriptor : catalog.withPart((int) oid)) {
      if (descriptor instanceof TableDescriptor table
          && table.indexes().stream().anyMatch(index -> index.id() == oid)) {
        return table;
      }
    }
    return null;
  }

  /// Returns the name of an index, qualified unless its schema is on the search path. Returns null
  /// if it does not exist.
  public static @Nullable String nameOfIndex(long oid, List<String> path, CatalogSnapshot catalog) {
    TableDescriptor table = tableOfIndex(oid, catalog);
    if (table == null) {
      return null;
    }
    IndexDescriptor index = indexOf(table, oid);
    String schema = catalog.schemaName(table.schema());
    return QuotedName.along(path, schema, index.name());
  }

  /// Returns the OID of a schema, or null if no schema has that name.
  public static @Nullable Long schemaId(String name, CatalogSnapshot catalog) {
    long id = SystemOids.schemaId(name, catalog);
    return id == 0 ? null : (Long) id;
  }

  /// Returns the SQL name of a schema, or null if no schema has that OID.
  public static @Nullable String schemaName(long oid, CatalogSnapshot catalog) {
    for (String name : List.of("pg_catalog", "information_schema")) {
      if (SystemOids.schemaId(name, catalog) == oid) {
        return name;
      }
    }
    return catalog.find((int) oid) instanceof SchemaDescriptor schema
        ? QuotedName.of(schema.name())
        : null;
  }

  /// Returns the name of the sequence that belongs to a column; null if there is none.
  ///
  /// @throws SqlError if there is no such column
  public static @Nullable String sequenceOf(long relation, String column, CatalogSnapshot catalog) {
    ColumnDescriptor found =
        catalog.find((int) relation) instanceof TableDescriptor table ? table.column(column) : null;
    RelationDescriptor described =
        catalog.find((int) relation) instanceof Relation stored
            ? catalog.described(stored)
            : SystemTables.find(relation);
    if (found == null
        && described != null
        && Lists.any(described.columns(), each -> !each.hidden() && each.name().equals(column))) {
      return null;
    }
    // An index or a composite type.
    if (described == null && ObjectDirectory.of(catalog).columns(relation).containsValue(column)) {
      return null;
    }
    if (found == null) {
      throw new SqlError(
          SqlState.UNDEFINED_COLUMN,
          "column \"%s\" of relation \"%s\" does not exist"
              .formatted(column, nameOf((int) relation, catalog)));
    }
    for (Descriptor descriptor : catalog.dependents((int) relation)) {
      if (descriptor instanceof SequenceDescriptor sequence
          && sequence.ownerTable() == relation
          && sequence.ownerColumn() == found.id()) {
        return QuotedName.of(catalog.schemaName(sequence.schema()))
            + "."
            + QuotedName.of(sequence.name());
      }
    }
    return null;
  }

  private static String nameOf(int id, CatalogSnapshot catalog) {
    Descriptor found = catalog.find(id);
    return found == null ? Integer.toString(id) : found.name();
  }

  /// Returns the comments on a table's constraints, keyed by constraint OID.
  public static Map<Integer, String> constraintComments(TableDescriptor table) {
    Map<Integer, String> comments = new TreeMap<>(table.constraintComments());
    for (IndexDescriptor index : table.indexes()) {
      String text = comments.remove(index.id());
      if (text != null) {
        comments.put(constraintId(index), text);
      }
    }
    return comments;
  }

  /// Returns the comment on an object, or null if there is none.
  ///
  /// @param system the name of the system catalog that lists the object
  /// @param part a column number; 0 for the whole object
  public static @Nullable String comment(
      int oid, String system, int part, CatalogSnapshot catalog) {
    if (system.equals("pg_extension")) {
      return InstalledExtensions.of(catalog).all().keySet().stream()
          .filter(each -> each.oid() == oid)
          .map(Extension::comment)
          .findAny()
          .orElse(null);
    }
    if (system.equals("pg_policy")) {
      return policyComment(oid, catalog);
    }
    if (system.equals("pg_constraint")) {
      return withConstraint(oid, catalog).stream()
          .flatMap(each ->
              each instanceof TableDescriptor table
                  ? Stream.ofNullable(constraintComments(table).get(oid))
                  : Stream.empty())
          .findAny()
          .orElse(null);
    }
    if (system.equals("pg_trigger")) {
      return TriggerDeparser.all(catalog).stream()
          .filter(each -> each.trigger().id() == oid)
          .flatMap(each -> Stream.ofNullable(each.trigger().comment()))
          .findAny()
          .orElse(null);
    }
    Descriptor found = catalog.find(oid);
    boolean fits =
        switch (system) {
          case "pg_class" -> found == null || found instanceof Relation;
          case "pg_database" -> found instanceof DatabaseDescriptor;
          case "pg_tablespace" -> found instanceof TablespaceDescriptor;
          case "pg_subscription" -> found instanceof SubscriptionDescriptor;
          case "pg_publication" -> found instanceof PublicationDescriptor;
          case "pg_proc" -> found instanceof FunctionDescriptor;
          case "pg_collation" -> found instanceof CollationDescriptor;
          case "pg_type" -> found instanceof UserDefinedType;
          case "pg_operator", "pg_cast", "pg_ts_config", "pg_ts_dict" ->
              found instanceof CustomObject custom && custom.systemTable().equals(system);
          case "pg_namespace" -> found instanceof SchemaDescriptor;
          default -> false;
        };
    if (!fits) {
      return null;
    }
    if (found != null && part == 0) {
      return found.comment();
    }
    if (found instanceof TableDescriptor table) {
      return table.columns().stream()
          .filter(column -> column.id() == part)
          .map(ColumnDescriptor::comment)
          .filter(Objects::nonNull)
          .findFirst()
          .orElse(null);
    }
    if (catalog.find(oid - CompositeDescriptor.RELATION_OFFSET)
        instanceof CompositeDescriptor type) {
      return type.commentOf(part);
    }
    TableDescriptor table = tableOfIndex(oid, catalog);
    return table == null || part != 0
        ? null
        : table.indexes().stream()
            .filter(index -> index.id() == oid)
            .map(IndexDescriptor::comment)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  /// Returns the schema name of a type; for a domain, that of its base type.
  public static String schemaOf(SqlType type, CatalogSnapshot catalog) {
    int oid = type.isArray() ? type.elementOid() : type.oid();
    int relation = RowTypes.relation(oid);
    return switch (catalog.find(relation == 0 ? oid : relation)) {
      case UserDefinedType userType -> catalog.schemaName(userType.schema());
      case Relation of when relation != 0 -> catalog.schemaName(of.schema());
      case null, default ->
          Extension.has(type)
              ? InstalledExtensions.of(catalog).schemaOf(Extension.of(type))
              : "pg_catalog";
    };
  }

  /// Returns the name of a type, qualified unless its schema is on the search path.
  public static String typeName(SqlType type, List<String> path, CatalogSnapshot catalog) {
    Domain domain = type.domain();
    boolean array = type.isArray() && (domain == null || domain.element() != null);
    int oid =
        domain != null
            ? DomainDescriptor.idOf(domain.oid())
            : array ? type.elementOid() : type.oid();
    int relation = RowTypes.relation(oid);
    String brackets = array ? "[]" : "";
    if (oid == Types.EARTH.declaredOid()) {
      return InstalledExtensions.of(catalog).name(Extension.EARTHDISTANCE, "earth", path)
          + brackets;
    }
    return switch (catalog.find(relation == 0 ? oid : relation)) {
      case UserDefinedType userType ->
          QuotedName.along(path, catalog.schemaName(userType.schema()), userType.name()) + brackets;
      case Relation of when relation != 0 ->
          QuotedName.along(path, catalog.schemaName(of.schema()), of.name()) + brackets;
      case null, default ->
          Extension.has(type)
              ? InstalledExtensions.of(catalog)
                      .name(Extension.of(type), (array ? Types.elementOf(type) : type).name(), path)
                  + brackets
              : TypeNames.display(type, -1);
    };
  }

  /// Returns the `CREATE INDEX` statement of an index, or null if no index has that OID.
  ///
  /// @param part a 1-based column number to return only that column; 0 for the whole statement
  public static @Nullable String index(
      long oid, int part, List<String> path, CatalogSnapshot catalog) {
    TableDescriptor table = tableOfIndex(oid, catalog);
    if (table == null) {
      return null;
    }
    IndexDescriptor index = indexOf(table, oid);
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
    TableDescriptor table = tableOfIndex(oid, catalog);
    IndexDescriptor index = table == null ? null : indexOf(table, oid);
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

  public static IndexDescriptor indexOf(TableDescriptor table, long oid) {
    return table.indexes().stream().filter(index -> index.id() == oid).findFirst().orElseThrow();
  }

  /// Returns the part of `CREATE INDEX` that follows the table name.
  static String indexClause(
      TableDescriptor table, IndexDescriptor index, List<String> path, CatalogSnapshot catalog) {
    return indexClause(table, index, false, path, catalog);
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
      if (one.collation() != null && one.collation().explicit()) {
        text += collateClause(one.collation(), path, catalog);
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
        + withClause(parameters(index))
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

  private static String include(TableDescriptor table, IndexDescriptor index) {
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

  private static List<String> names(TableDescriptor table, List<Integer> columns) {
    return columns.stream().map(id -> QuotedName.of(table.columnById(id).name())).toList();
  }

  /// Returns a constraint's definition in `ADD CONSTRAINT` syntax, or null if no constraint has
  /// that OID.
  public static @Nullable String constraint(long oid, List<String> path, CatalogSnapshot catalog) {
    for (Descriptor descriptor : withConstraint((int) oid, catalog)) {
      if (descriptor instanceof DomainDescriptor domain) {
        for (CheckDescriptor check : domain.checks()) {
          if (check.id() == oid) {
            return "CHECK ((" + domainCheck(domain, check, path, catalog) + "))";
          }
        }
      }
      if (!(descriptor instanceof TableDescriptor table)) {
        continue;
      }
      for (IndexDescriptor index : table.indexes()) {
        if (constraintId(index) == oid) {
          return key(table, index, path, catalog);
        }
      }
      for (TriggerDescriptor trigger : table.triggers()) {
        if (trigger.constraint() && trigger.id() == oid) {
          return "TRIGGER" + trigger.deferral();
        }
      }
      for (CheckDescriptor check : table.checks()) {
        if (check.id() == oid) {
          return "CHECK (("
              + ExpressionDeparser.deparse(
                  check.condition(), ExpressionDeparser.NameScope.table(table), path, catalog)
              + "))"
              + (check.validated() ? "" : " NOT VALID");
        }
      }
      for (ForeignKeyDescriptor key : table.foreignKeys()) {
        if (key.id() == oid) {
          return foreignKey(table, key, path, catalog);
        }
      }
    }
    return null;
  }

  /// Returns the definition of the constraint that an index backs.
  static String key(
      TableDescriptor table, IndexDescriptor index, List<String> path, CatalogSnapshot catalog) {
    if (index.excludes()) {
      return "EXCLUDE " + indexClause(table, index, true, path, catalog) + index.deferral();
    }
    return (index.primary() ? "PRIMARY KEY " : "UNIQUE ")
        + (index.nullsNotDistinct() ? "NULLS NOT DISTINCT (" : "(")
        + String.join(", ", names(table, index.writtenColumns()))
        + ")"
        + include(table, index)
        + index.deferral();
  }

  /// Returns the condition of a domain with `VALUE` as PostgreSQL writes it.
  public static String domainCheck(
      DomainDescriptor domain, CheckDescriptor check, List<String> path, CatalogSnapshot catalog) {
    return VALUE
        .matcher(
            ExpressionDeparser.deparse(
                check.condition(), ExpressionDeparser.NameScope.value(domain), path, catalog))
        .replaceAll(found ->
            found.group().matches("\"?value\"?")
                ? "VALUE"
                : Matcher.quoteReplacement(found.group()));
  }

  private static String foreignKey(
      TableDescriptor table, ForeignKeyDescriptor key, List<String> path, CatalogSnapshot catalog) {
    TableDescriptor parent = catalog.table(key.table());
    String schema = catalog.schemaName(parent.schema());
    return "FOREIGN KEY ("
        + String.join(", ", names(table, key.columns()))
        + ") REFERENCES "
        + QuotedName.along(path, schema, parent.name())
        + "("
        + String.join(", ", names(parent, key.referenced()))
        + ")"
        + (key.matchFull() ? " MATCH FULL" : "")
        + action(" ON UPDATE ", key.onUpdate())
        + action(" ON DELETE ", key.onDelete())
        + (key.setColumns().isEmpty()
            ? ""
            : " (" + String.join(", ", names(table, key.setColumns())) + ")")
        + key.deferral()
        + (key.validated() ? "" : " NOT VALID");
  }

  private static String action(String words, ActionKind action) {
    return action == ActionKind.NO_ACTION ? "" : words + action.name().replace('_', ' ');
  }

  /// Returns a `COLLATE` clause with a leading space, or an empty string for null.
  static String collateClause(
      @Nullable Collation collation, List<String> path, CatalogSnapshot catalog) {
    return collation == null
        ? ""
        : " COLLATE " + new CatalogView(catalog, path, Map.of()).collationText(collation.oid());
  }

  /// Returns the comment on a policy, or null if there is none.
  private static @Nullable String policyComment(int oid, CatalogSnapshot catalog) {
    return catalog.secured().stream()
        .flatMap(table -> table.security().policies().stream())
        .filter(policy -> policy.id() == oid)
        .flatMap(policy -> Stream.ofNullable(policy.comment()))
        .findAny()
        .orElse(null);
  }
}
