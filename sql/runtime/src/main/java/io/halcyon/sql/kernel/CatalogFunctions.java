package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.CustomResolver;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.context.RoutineText;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.StorageInspection.Measured;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.CatalogFunction;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.SupportFunctions;
import io.halcyon.sql.lexer.Keyword;
import io.halcyon.sql.lexer.Keywords;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.text.CheckedNames;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.text.scalar.AclText;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.text.scalar.StringText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The system catalog information functions.
final class CatalogFunctions {
  private static final String CLASSES = "pg_class";

  private CatalogFunctions() {}

  static void define(KernelTable table) {
    comments(table);
    names(table);
    table.any(
        "pg_type_is_visible",
        (a, session) -> session.services().nameLookup().typeVisible((Long) of(a[0])));
    table.oneIn(
        "pg_function_is_visible",
        (Long oid, SessionContext session) -> {
          RoutineText own = session.services().displayNames().routineText(oid);
          return own == null || own.isVisible();
        });
    // All objects of these kinds are in pg_catalog.
    for (String kind : List.of("opclass", "opfamily", "conversion", "ts_parser", "ts_template")) {

      table.any("pg_" + kind + "_is_visible", (_, _) -> true);
    }
    for (String kind : List.of("operator", "ts_config", "ts_dict")) {
      table.oneIn("pg_" + kind + "_is_visible", CatalogFunctions::isVisible);
    }
    sizes(table);
    table.any(
        "bt_index_check",
        (a, session) -> {
          session.services().inspection().checkIndex((Long) of(a[0]));
          // A void result is represented as an empty string.
          return "";
        });
    SizeFunctions.define(table);
    AclFunctions.define(table);
    InformationSchemaFunctions.define(table);
    inquiries(table);
    table.any("PG_char_to_encoding", (a, _) -> encoding((String) of(a[0])));
    ofFunction(table, "pg_get_function_result", RoutineText::result, CatalogFunctions::result);
    ofFunction(
        table,
        "pg_get_function_arguments",
        own -> own.arguments(true),
        CatalogFunctions::arguments);
    ofFunction(
        table,
        "pg_get_function_identity_arguments",
        own -> own.arguments(false),
        CatalogFunctions::arguments);
    ofFunction(table, "pg_get_functiondef", RoutineText::definition, _ -> null);
    ofFunction(table, "pg_get_function_sqlbody", RoutineText::sqlBody, _ -> null);
    table.any("pg_trigger_depth", (_, session) -> session.services().functions().triggerDepth());
    table.any("oidvectortypes", (a, session) -> typeNames((SqlArray) of(a[0]), session));
    table.any(
        "pg_index_column_has_property",
        (a, session) ->
            session
                .services()
                .definitions()
                .indexProperty((Long) of(a[0]), (Integer) of(a[1]), (String) of(a[2])));
    for (String name : List.of("pg_get_triggerdef", "pg_get_triggerdef_ext")) {
      table.any(
          name,
          (a, session) ->
              session
                  .services()
                  .definitions()
                  .triggerDefinition((Long) of(a[0]), a.length > 1 && (Boolean) of(a[1])));
    }
    // A session's catalog has no other session's temporary schema, and no extended statistics.
    table.any("pg_is_other_temp_schema", (_, _) -> false);
    table.any("pg_statistics_obj_is_visible", (_, _) -> null);
    table.any("pg_jit_available", (_, _) -> false);
    // The default tablespace has no path.
    table.any("pg_tablespace_location", (_, _) -> "");
    table.rows("pg_get_keywords", (_, _) -> keywords());
    table.rows("pg_available_extensions", (_, _) -> extensions());
    table.rows("_pg_expandarray(anyarray)", (a, _) -> numbered((SqlArray) of(a[0])));

    table.two("nameconcatoid", CatalogFunctions::withOid);
    // Queries of the catalogs convert through these instead of casting.
    table.one("textin", (String text) -> text);
    table.one("textout", (String text) -> text);
    for (String vector : List.of("int2vector", "oidvector")) {
      SqlType type = Objects.requireNonNull(Types.find(vector));
      table.any(vector + "out", (a, session) -> TextFormats.write(type, of(a[0]), session));
    }

    table.oneIn("pg_get_userbyid", CatalogFunctions::roleName);
    table.twoIn("acldefault_sql", CatalogFunctions::defaultPrivileges);
    table.rows("pg_options_to_table", (a, _) -> options((SqlArray) of(a[0])));
  }

  private static boolean isVisible(Long oid, SessionContext session) {
    CatalogView view = session.services().lastCatalogView();
    if (view == null || !(view.snapshot().find(oid.intValue()) instanceof CustomObject own)) {
      return true;
    }
    return own instanceof OperatorDescriptor operator
        ? CustomResolver.isVisible(operator, view)
        : SearchObjects.of(view).isVisible(own);
  }

  private static void inquiries(KernelTable table) {
    for (CatalogFunction catalogFunction : CatalogFunction.values()) {
      for (Function function : catalogFunction.overloads()) {
        RowFunction call =
            (a, session) ->
                session
                    .services()
                    .definitions()
                    .callCatalogFunction(
                        catalogFunction,
                        Arrays.stream(a).map(CatalogFunctions::of).toList(),
                        session);
        if (function.returnsSet()) {
          table.rows(
              function.implementation(), (a, session) -> (List<?>) of(call.apply(a, session)));
        } else {
          table.any(function.implementation(), call);
        }
      }
    }
  }

  private static List<Object> extensions() {
    return Arrays.stream(Extension.values())
        .<Object>map(each -> new Object[] {each.sqlName(), each.version(), each.comment()})
        .toList();
  }

  /// Shortens the name, rather than the OID, to fit the type `name`.
  private static String withOid(String name, Long oid) {
    String suffix = "_" + oid;
    return StringText.name(suffix + name).substring(suffix.length()) + suffix;
  }

  private static String roleName(Long oid, SessionContext session) {
    String name = session.services().displayNames().roleName(oid, session);
    return name == null ? "unknown (OID=" + oid + ")" : name;
  }

  private static SqlArray defaultPrivileges(String kind, Long owner, SessionContext session) {
    return SqlArray.of(
        Objects.requireNonNull(Types.find("aclitem")),
        AclText.ofNew(kind, roleName(owner, session)));
  }

  /// Returns the name and the value of each `name=value`.
  private static List<Object> options(SqlArray options) {
    List<Object> rows = new ArrayList<>();
    for (Object option : options.elements()) {
      if (!(option instanceof String text)) {
        throw new SqlError(
            SqlState.NULL_VALUE_NOT_ALLOWED, "null array element not allowed in this context");
      }
      rows.add(Arrays.copyOf(text.split("=", 2), 2, Object[].class));
    }
    return rows;
  }

  private static void sizes(KernelTable table) {
    Map.of(
            "pg_relation_size(regclass)", Measured.ITSELF,
            "pg_table_size", Measured.ITSELF,
            "pg_indexes_size", Measured.INDEXES,
            "pg_total_relation_size", Measured.BOTH)
        .forEach((name, what) ->
            table.any(
                name,
                (a, session) -> session.services().inspection().bytesOf((Long) of(a[0]), what)));
    table.twoIn("pg_relation_size", CatalogFunctions::forkBytes);
    for (String name : List.of("pg_database_size_name", "pg_database_size_oid")) {
      table.any(name, (a, session) -> session.services().inspection().databaseBytes(of(a[0])));
    }
    for (String name : List.of("pg_tablespace_size_name", "pg_tablespace_size_oid")) {
      table.any(name, (a, session) -> session.services().inspection().tablespaceBytes(of(a[0])));
    }
  }

  private static @Nullable Long forkBytes(Long relation, String fork, SessionContext session) {
    if (!List.of("main", "fsm", "vm", "init").contains(fork)) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "invalid fork name")
          .withHint("Valid fork names are \"main\", \"fsm\", \"vm\", and \"init\".");
    }
    Long bytes = session.services().inspection().bytesOf(relation, Measured.ITSELF);
    return bytes == null || fork.equals("main") ? bytes : Long.valueOf(0);
  }

  private static void comments(KernelTable table) {
    for (String name : List.of("obj_description(oid, name)", "shobj_description(oid, name)")) {
      table.any(
          name,
          (a, session) ->
              session.services().definitions().comment((Long) of(a[0]), (String) of(a[1]), 0));
    }
    table.any(
        "obj_description(oid)",
        (a, session) ->
            Stream.of(
                    CLASSES,
                    "pg_type",
                    "pg_proc",
                    "pg_namespace",
                    "pg_constraint",
                    "pg_trigger",
                    "pg_policy",
                    "pg_operator",
                    "pg_cast",
                    "pg_ts_config",
                    "pg_ts_dict",
                    "pg_publication",
                    "pg_extension")
                .flatMap(catalog ->
                    Stream.ofNullable(
                        session.services().definitions().comment((Long) of(a[0]), catalog, 0)))
                .findFirst()
                .orElse(null));
    table.any(
        "col_description(oid, integer)",
        (a, session) ->
            session.services().definitions().comment((Long) of(a[0]), CLASSES, (Integer) of(a[1])));
  }

  private static void names(KernelTable table) {
    for (String type :
        List.of(
            "regclass",
            "regtype",
            "regnamespace",
            "regrole",
            "regproc",
            "regprocedure",
            "regoper",
            "regoperator")) {
      SqlType target = Objects.requireNonNull(Types.find(type));
      table.any("to_" + type, (a, session) -> orNull(target, (String) of(a[0]), session));
    }
  }

  /// Returns an argument of a strict function, which is never NULL.
  private static Object of(@Nullable Object argument) {
    return Objects.requireNonNull(argument);
  }

  /// Returns null instead of failing where there is no such object.
  private static @Nullable Object orNull(SqlType type, String name, SessionContext session) {
    try {
      Long oid = (Long) CheckedNames.read(type, -1, name, session);
      Extension extension = extensionOf(type, oid, session);
      return extension != null && CheckedNames.isOutside(extension, name, session) ? null : oid;
    } catch (SqlError e) {
      boolean denied = e.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE);
      if ((e.sqlState().startsWith("42") && !denied)
          || e.sqlState().equals(SqlState.INVALID_SCHEMA_NAME)) {
        return null;
      }
      throw e;
    }
  }

  /// Returns the extension of a type or a view; null for any other object.
  private static @Nullable Extension extensionOf(SqlType alias, long oid, SessionContext session) {
    if (alias.equals(Types.REGCLASS)) {
      String name = session.services().displayNames().relationName(oid);
      return oid < CatalogSnapshot.FIRST_USER_ID
              && name != null
              && Extension.hasView(QuotedName.parts(name).getLast())
          ? Extension.PG_STAT_STATEMENTS
          : null;
    }
    SqlType type = alias.equals(Types.REGTYPE) ? Types.findDeclared((int) oid) : null;
    return type != null && Extension.has(type) ? Extension.of(type) : null;
  }

  private static int encoding(String name) {
    Encoding found = Encoding.find(name);
    return found == null ? -1 : found.number();
  }

  private static void ofFunction(
      KernelTable table,
      String name,
      RowFunction.One<RoutineText> own,
      RowFunction.One<Long> builtIn) {
    table.oneIn(
        name,
        (Long oid, SessionContext session) -> {
          RoutineText text = session.services().displayNames().routineText(oid);
          return text == null ? builtIn.apply(oid) : own.apply(text);
        });
  }

  private static @Nullable String result(long oid) {
    Function function = SupportFunctions.orCallable((int) oid);
    if (function == null) {
      return null;
    }
    return (function.returnsSet() ? "SETOF " : "") + function.result().displayName();
  }

  private static @Nullable String arguments(long oid) {
    Function function = SupportFunctions.orCallable((int) oid);
    if (function == null) {
      return null;
    }
    List<String> arguments = new ArrayList<>();
    for (int i = 0; i < function.arguments().size(); i++) {
      List<String> names = function.argumentNames();
      String name = i < names.size() && !names.get(i).isEmpty() ? names.get(i) + " " : "";
      arguments.add(name + function.arguments().get(i).displayName());
    }
    return String.join(", ", arguments);
  }

  private static String typeNames(SqlArray types, SessionContext session) {
    List<String> names = new ArrayList<>();
    for (@Nullable Object oid : types.elements()) {
      names.add(String.valueOf(session.services().displayNames().typeName((Long) of(oid), -1)));
    }
    return String.join(", ", names);
  }

  private static List<@Nullable Object[]> keywords() {
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (Keyword keyword : Keywords.all()) {
      String code =
          switch (keyword.kind()) {
            case UNRESERVED -> "U";
            case COLUMN_NAME -> "C";
            case TYPE_OR_FUNCTION_NAME -> "T";
            case RESERVED -> "R";
          };
      String meaning =
          switch (keyword.kind()) {
            case UNRESERVED -> "unreserved";
            case COLUMN_NAME -> "unreserved (cannot be function or type name)";
            case TYPE_OR_FUNCTION_NAME -> "reserved (can be function or type name)";
            case RESERVED -> "reserved";
          };
      rows.add(
          new @Nullable Object[] {
            keyword.word(),
            code,
            keyword.bareLabel(),
            meaning,
            keyword.bareLabel() ? "can be bare label" : "requires AS"
          });
    }
    return rows;
  }

  /// Returns the elements of an array, each with its number counted from 1.
  private static List<@Nullable Object[]> numbered(SqlArray array) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (@Nullable Object element : array.elements()) {
      rows.add(new @Nullable Object[] {element, rows.size() + 1});
    }
    return rows;
  }
}
