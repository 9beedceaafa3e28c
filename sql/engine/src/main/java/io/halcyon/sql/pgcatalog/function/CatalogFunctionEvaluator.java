package io.halcyon.sql.pgcatalog.function;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.CatalogFunction;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.ObjectAddress;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.ObjectDirectory;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRow;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.pgcatalog.deparse.DefaultValueDeparser;
import io.halcyon.sql.pgcatalog.deparse.IndexDeparser;
import io.halcyon.sql.pgcatalog.deparse.ViewDeparser;
import io.halcyon.sql.pgcatalog.monitoring.PgStatStatements;
import io.halcyon.sql.pgcatalog.schema.PgDependencies;
import io.halcyon.sql.pgcatalog.schema.PgPublications;
import io.halcyon.sql.pgcatalog.schema.RelationArgument;
import io.halcyon.sql.pgcatalog.schema.SequenceInspector;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Evaluates a {@link CatalogFunction}. An instance serves one call.
public record CatalogFunctionEvaluator(CatalogView reader, SessionContext session) {
  /// For each access method property, a pattern of the methods that have it.
  private static final Map<String, String> METHOD_PROPERTIES =
      Map.of(
          "can_order",
          "btree",
          "can_unique",
          "btree",
          "can_multi_col",
          "btree|gin|gist",
          "can_exclude",
          "btree|gist",
          "can_include",
          "btree|gist");

  /// For each index property, a pattern of the access methods that provide it.
  private static final Map<String, String> INDEX_PROPERTIES =
      Map.of(
          "clusterable",
          "",
          "index_scan",
          "(?!gin).*",
          "bitmap_scan",
          "btree|gin|gist",
          "backward_scan",
          "btree");

  /// @param arguments never NULL, because the functions are strict
  public @Nullable Object evaluate(CatalogFunction catalogFunction, List<Object> arguments) {
    long oid = !arguments.isEmpty() && arguments.getFirst() instanceof Long first ? first : 0;
    return switch (catalogFunction) {
      case DESCRIBE_OBJECT ->
          oid == 0 ? null : new ObjectDescriptions(reader, session).describe(address(arguments));
      case IDENTIFY_OBJECT -> new ObjectDescriptions(reader, session).identify(address(arguments));
      case ARGUMENT_DEFAULT -> argumentDefault(oid, (Integer) arguments.get(1));
      case RULE_DEFINITION -> rule(oid);
      case INDEX_PROPERTY ->
          Optional.ofNullable(DdlDeparser.tableOfIndex(oid, catalog()))
              .flatMap(table -> index(oid).map(index -> IndexDeparser.method(table, index)))
              .map(method -> has(INDEX_PROPERTIES, method, arguments))
              .orElse(null);
      case INDEX_POSITION ->
          index(oid).map(index -> position(index, (Integer) arguments.get(1))).orElse(null);
      case METHOD_PROPERTY -> methodProperty(oid, arguments);
      case REPLICA_IDENTITY -> identityIndex(oid);
      case PUBLISHABLE -> PgPublications.isPublishable(oid, catalog());
      case PUBLICATION_TABLES ->
          PgPublications.tablesOf((String) arguments.getFirst(), catalog(), session);
      case TEMPORARY_SCHEMA -> SystemOids.schemaId(SchemaDescriptor.TEMPORARY.name(), catalog());
      case SERIAL_SEQUENCE ->
          DdlDeparser.sequenceOf(
              RelationArgument.oid(arguments.getFirst(), session),
              (String) arguments.get(1),
              catalog());
      case SEQUENCE_LAST_VALUE -> new SequenceInspector(catalog(), session).lastValue(oid);
      case SEQUENCE_PARAMETERS -> new SequenceInspector(catalog(), session).parameters(oid);
      case HAS_ROLE -> privileges(arguments).onRole();
      case TABLE_PRIVILEGE -> privileges(arguments).onTable();
      case COLUMN_PRIVILEGE -> privileges(arguments).onColumn();
      case ANY_COLUMN_PRIVILEGE -> privileges(arguments).onAnyColumn();
      case SEQUENCE_PRIVILEGE -> privileges(arguments).onSequence();
      case SCHEMA_PRIVILEGE -> privileges(arguments).onSchema();
      case DATABASE_PRIVILEGE -> privileges(arguments).onDatabase();
      case FUNCTION_PRIVILEGE -> privileges(arguments).onFunction();
      case PARAMETER_PRIVILEGE -> privileges(arguments).onParameter();
      case TYPE_PRIVILEGE -> privileges(arguments).onType();
      case LANGUAGE_PRIVILEGE -> privileges(arguments).onLanguage();
      case TABLESPACE_PRIVILEGE -> privileges(arguments).onTablespace();
      case SERVER_PRIVILEGE -> privileges(arguments).onAbsent("server");
      case WRAPPER_PRIVILEGE -> privileges(arguments).onAbsent("foreign-data wrapper");
      case SETTINGS -> rows("pg_settings");
      case STATEMENTS ->
          PgStatStatements.view((Boolean) arguments.getFirst()).rows(catalog(), session);
      case EXTENSION_VERSIONS -> extensionVersions();
      case CURSORS -> rows("pg_cursors");
      case PREPARED_STATEMENTS -> rows("pg_prepared_statements");
      case ZONE_NAMES -> rows("pg_timezone_names");
      case ZONE_ABBREVIATIONS -> rows("pg_timezone_abbrevs");
    };
  }

  private CatalogSnapshot catalog() {
    return reader.snapshot();
  }

  private List<@Nullable Object[]> rows(String table) {
    return SystemTables.named(table).rows(catalog(), session);
  }

  /// The function lacks the view's column `installed`.
  private List<@Nullable Object[]> extensionVersions() {
    List<String> columns =
        List.of(
            "name",
            "version",
            "superuser",
            "trusted",
            "relocatable",
            "schema",
            "requires",
            "comment");
    return Lists.map(
        SystemRow.of("pg_available_extension_versions", catalog(), session),
        row -> columns.stream().map(row::get).toArray());
  }

  private static ObjectAddress address(List<Object> arguments) {
    return new ObjectAddress(
        ObjectClass.of((Long) arguments.get(0)),
        (Long) arguments.get(1),
        (Integer) arguments.get(2));
  }

  private @Nullable String argumentDefault(long oid, int number) {
    if (!(catalog().find((int) oid) instanceof FunctionDescriptor function)
        || number < 1
        || number > function.parameters().size()) {
      return null;
    }
    FunctionDescriptor.Parameter parameter = function.parameters().get(number - 1);
    return DefaultValueDeparser.of(
        parameter.defaultText(), catalog().type(parameter.type()), reader.searchPath(), catalog());
  }

  private @Nullable String rule(long oid) {
    return catalog().find((int) (oid - PgDependencies.RULES_FROM)) instanceof Relation view
            && view.query() != null
        ? "CREATE RULE \"_RETURN\" AS\n    ON SELECT TO %s DO INSTEAD %s"
            .formatted(
                QuotedName.joined(List.of(catalog().schemaName(view.schema()), view.name())),
                ViewDeparser.of(view, catalog(), session))
        : null;
  }

  private @Nullable Long identityIndex(long oid) {
    IndexDescriptor index =
        catalog().find((int) oid) instanceof TableDescriptor table ? table.identityIndex() : null;
    return index == null ? null : Long.valueOf(index.id());
  }

  private Optional<IndexDescriptor> index(long oid) {
    return Optional.ofNullable(DdlDeparser.tableOfIndex(oid, catalog()))
        .map(table -> DdlDeparser.indexOf(table, oid));
  }

  private static @Nullable Integer position(IndexDescriptor index, int column) {
    int place =
        Stream.concat(index.writtenColumns().stream(), index.include().stream())
            .toList()
            .indexOf(column);
    return place < 0 ? null : place + 1;
  }

  private @Nullable Boolean methodProperty(long oid, List<Object> arguments) {
    ObjectDirectory.Entry method =
        ObjectDirectory.of(catalog()).all(ObjectClass.ACCESS_METHOD).get(oid);
    return (method == null || method.name().equals("heap"))
        ? null
        : has(METHOD_PROPERTIES, method.name(), arguments);
  }

  private static @Nullable Boolean has(
      Map<String, String> properties, String method, List<Object> arguments) {
    String methods = properties.get(((String) arguments.getLast()).toLowerCase(Locale.ROOT));
    return methods == null ? null : method.matches(methods);
  }

  private PrivilegeFunctionEvaluator privileges(List<Object> arguments) {
    return new PrivilegeFunctionEvaluator(catalog(), session, arguments);
  }
}
