package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.BuiltInObject;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Mode;
import io.halcyon.sql.catalog.FunctionDescriptor.Parameter;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.PlannerHints;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.function.RangeConstructors;
import io.halcyon.sql.function.SupportFunctions;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.InformationVisibility;
import io.halcyon.sql.pgcatalog.RecordedRows;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.BodyDeparser;
import io.halcyon.sql.pgcatalog.deparse.DeclaredType;
import io.halcyon.sql.pgcatalog.deparse.DefaultValueDeparser;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Produces `pg_proc` and related tables, `pg_operator` and `pg_cast`. They list user-defined
/// objects and the built-in ones that are implemented. Stateless.
final class PgFunctions {
  private static final int INTERNAL = 12;
  private static final int SQL = 14;
  static final int PLPGSQL = 13_563;
  private static final int CASTS_FROM = 10_000;

  private PgFunctions() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_proc", PgFunctions::functions),
        SystemTable.of("pg_catalog.pg_aggregate", PgAggregates::fill),
        SystemTable.of("pg_catalog.pg_language", PgFunctions::languages),
        SystemTable.of("information_schema.routines", PgFunctions::routines),
        SystemTable.of("information_schema.parameters", PgFunctions::parameters),
        SystemTable.of("pg_catalog.pg_operator", PgFunctions::operators),
        SystemTable.of("pg_catalog.pg_cast", PgFunctions::casts));
  }

  private static void functions(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    var acls = AclColumns.ofBuiltIns(catalog, session);
    for (Function function : Functions.all()) {
      if (BuiltInObject.isImplemented(function)) {
        function(rows, function);
        var _ = rows.set("proacl", acls.apply(BuiltInObject.of(function)));
      }
    }
    for (Function support : SupportFunctions.all()) {
      Function callable = Functions.find(support.id());
      if (callable == null || !BuiltInObject.isImplemented(callable)) {
        function(rows, support);
      }
    }
    catalog.routines().all().forEach(function -> own(rows, function, catalog, session));
    for (RangeDescriptor range : catalog.ofKind(RangeDescriptor.class)) {
      for (Function constructor : range.constructors(catalog)) {
        function(rows, constructor);
        UserDefinedType type =
            Objects.requireNonNull(catalog.definitionOf(constructor.result().oid()));
        var _ = rows.set("pronamespace", type.schema());
      }
    }
  }

  private static void own(
      SystemRows rows,
      FunctionDescriptor function,
      CatalogSnapshot catalog,
      SessionContext session) {
    function(rows, catalog.routines().of(function.id()).signature());
    List<Parameter> all = function.parameters();
    String defaults =
        all.stream()
            .flatMap(each ->
                Stream.ofNullable(
                    DefaultValueDeparser.of(
                        each.defaultText(),
                        catalog.type(each.type()),
                        session.searchPath(),
                        catalog)))
            .collect(Collectors.joining(", "));
    PlannerHints hints = function.hintsOrDefault();
    boolean plain = all.stream().allMatch(each -> each.mode() == Mode.IN);
    boolean named = all.stream().anyMatch(each -> !each.name().isEmpty());
    var _ =
        rows.set("pronamespace", function.schema())
            .set("proowner", catalog.owner(function.id()).id())
            .set("prolang", function.language() == FunctionDescriptor.Language.SQL ? SQL : PLPGSQL)
            .set("prosecdef", function.definer())
            .set("proacl", AclColumns.acl(function, catalog, session))
            .set("procost", (double) hints.cost())
            .set("prorows", function.returnsSet() ? (double) hints.rows() : 0.0)
            .set("proparallel", hints.parallel().name().substring(0, 1).toLowerCase(Locale.ROOT))
            .set(
                "prorettype",
                function.procedure() && function.givesParameters()
                    ? Types.RECORD.oid()
                    : catalog.routines().resultOf(function).declaredOid())
            .set("pronargs", function.argumentTypes().size())
            .set("proargtypes", vector(function.argumentTypes()))
            .set(
                "proallargtypes",
                plain
                    ? null
                    : SqlArray.of(Types.OID, all.stream().map(each -> (long) each.type()).toList()))
            .set(
                "proargmodes",
                plain
                    ? null
                    : SqlArray.of(
                        Types.CHAR, all.stream().map(each -> letter(each.mode())).toList()))
            .set(
                "proargnames",
                named ? SqlArray.of(Types.TEXT, all.stream().map(Parameter::name).toList()) : null)
            .set("proargdefaults", defaults.isEmpty() ? null : defaults)
            .set("proconfig", DatabaseRows.settingsConfig(function.settings()))
            .set("prosrc", BodyDeparser.source(function, catalog))
            .set("prosqlbody", function.bound() ? BodyDeparser.source(function, catalog) : null);
    if (function.aggregate() != null) {
      var _ = rows.set("prolang", INTERNAL).set("procost", 1.0).set("prosrc", "aggregate_dummy");
    }
  }

  private static String letter(Mode mode) {
    return mode == Mode.INOUT ? "b" : mode.name().substring(0, 1).toLowerCase(Locale.ROOT);
  }

  private static void languages(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    int handler = SupportFunctions.orCallable("plpgsql_call_handler").getFirst().id();
    new TreeMap<>(Map.of(INTERNAL, "internal", SQL, "sql", PLPGSQL, "plpgsql"))
        .forEach((oid, name) ->
            rows.next()
                .set("oid", oid)
                .set("lanname", name)
                .set("lanowner", SystemOids.OWNER)
                .set("lanispl", oid == PLPGSQL)
                .set("lanpltrusted", oid != INTERNAL)
                .set("lanplcallfoid", oid == PLPGSQL ? handler : 0)
                .all(0, "laninline", "lanvalidator"));
  }

  private static void routines(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    for (FunctionDescriptor function : catalog.routines().all()) {
      if (!InformationVisibility.NAME.isVisibleTo(user, function.id())) {
        continue;
      }
      boolean aggregate = function.aggregate() != null;
      boolean sql = !aggregate && function.language() == FunctionDescriptor.Language.SQL;

      var _ =
          rows.next()
              .all(session.database(), "specific_catalog", "routine_catalog")
              .all(catalog.schemaName(function.schema()), "specific_schema", "routine_schema")
              .set("specific_name", function.name() + "_" + function.id())
              .set("routine_name", function.name())
              .set("routine_type", aggregate ? null : function.kind().toUpperCase(Locale.ROOT))
              .set("parameter_style", "GENERAL")
              .set("sql_data_access", "MODIFIES")
              .set("schema_level_routine", "YES")
              .set("max_dynamic_result_sets", 0)
              .all("NO", "as_locator", "is_udt_dependent")
              .set("dtd_identifier", function.procedure() ? null : "0")
              .set("routine_body", sql ? "SQL" : "EXTERNAL")
              .set(
                  "routine_definition",
                  user.owns(function.id()) ? BodyDeparser.source(function, catalog) : null)
              .set("external_language", aggregate ? "INTERNAL" : function.language().name())
              .set(
                  "is_deterministic",
                  function.volatility() == Function.Volatility.IMMUTABLE ? "YES" : "NO")
              .set("is_null_call", function.procedure() ? null : function.strict() ? "YES" : "NO")
              .set("security_type", function.definer() ? "DEFINER" : "INVOKER");
      if (!function.procedure()) {
        DeclaredType.of(catalog.routines().resultOf(function), catalog).set(rows, "type_", session);
      }
    }
  }

  private static void parameters(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    for (FunctionDescriptor function :
        Lists.filter(
            catalog.routines().all(),
            each -> InformationVisibility.NAME.isVisibleTo(user, each.id()))) {
      int number = 0;
      for (Parameter each : function.parameters()) {
        number++;
        SqlType type = catalog.type(each.type());
        String given = user.owns(function.id()) ? each.defaultText() : null;
        var _ =
            rows.next()
                .set("specific_catalog", session.database())
                .set("specific_schema", catalog.schemaName(function.schema()))
                .set("specific_name", function.name() + "_" + function.id())
                .set("ordinal_position", number)
                .set(
                    "parameter_mode",
                    !each.mode().gives() ? "IN" : each.mode().takes() ? "INOUT" : "OUT")
                .all("NO", "is_result", "as_locator")
                .set("parameter_name", each.name().isEmpty() ? null : each.name())
                .set("dtd_identifier", Integer.toString(number))
                .set(
                    "parameter_default",
                    DefaultValueDeparser.of(given, type, session.searchPath(), catalog));
        DeclaredType.of(type, catalog).set(rows, "", session);
      }
    }
  }

  private static void function(SystemRows rows, Function function) {
    String kind =
        switch (function.kind()) {
          case FUNCTION -> "f";
          case PROCEDURE -> "p";
          case WINDOW -> "w";
          case AGGREGATE, ORDERED_SET_AGGREGATE, HYPOTHETICAL_SET_AGGREGATE -> "a";
        };
    SqlType variadic = function.variadicElement();
    List<String> names = function.argumentNames();
    var _ =
        rows.next()
            .set("oid", function.id())
            .set("proname", function.name())
            .set(
                "pronamespace",
                function.name().startsWith("_pg_")
                    ? SystemOids.INFORMATION_SCHEMA
                    : SystemOids.PG_CATALOG)
            .set("proowner", SystemOids.OWNER)
            .set("prolang", INTERNAL)
            .set("procost", 1.0)
            .set("prorows", function.returnsSet() ? 1000.0 : 0.0)
            .set("provariadic", variadic == null ? 0 : variadic.oid())
            .set("prosupport", 0)
            .set("prokind", kind)
            .set("proisstrict", function.strict())
            .set("proretset", function.returnsSet())
            .set("provolatile", volatility(function))
            .set("proparallel", "s")
            .set("pronargs", function.arguments().size())
            .set("pronargdefaults", function.defaults().size())
            .set("prorettype", function.result().oid())
            .set("proargtypes", vector(function.arguments().stream().map(SqlType::oid).toList()))
            .set("proargnames", names.isEmpty() ? null : SqlArray.of(Types.TEXT, names))
            .set("prosrc", function.implementation())
            .set(
                "proargdefaults",
                function.defaults().isEmpty() ? null : String.join(", ", function.defaults()))
            .all(false, "prosecdef", "proleakproof");
    if (!function.isOfUsers() && (variadic != null || !function.outputs().isEmpty())) {
      modes(rows, function);
    }
  }

  /// Sets the columns of a built-in function that has output or variadic parameters.
  private static void modes(SystemRows rows, Function function) {
    List<Long> types = new ArrayList<>(Lists.map(function.arguments(), each -> (long) each.oid()));
    List<String> modes = new ArrayList<>(Collections.nCopies(types.size(), "i"));
    List<String> names = new ArrayList<>(function.argumentNames());
    if (function.variadicElement() != null) {
      modes.set(modes.size() - 1, "v");
    }
    for (Function.Output output : function.outputs()) {
      types.add((long) output.type().oid());
      modes.add("o");
      names.add(output.name());
    }
    var _ =
        rows.set("proallargtypes", SqlArray.of(Types.OID, types))
            .set("proargmodes", SqlArray.of(Types.CHAR, modes))
            .set("proargnames", names.isEmpty() ? null : SqlArray.of(Types.TEXT, names));
  }

  private static String volatility(Function function) {
    return switch (function.volatility()) {
      case IMMUTABLE -> "i";
      case STABLE -> "s";
      case VOLATILE -> "v";
    };
  }

  private static SqlArray vector(List<Integer> oids) {
    @Nullable Object[] types = oids.stream().map(Integer::longValue).toArray();
    return types.length == 0
        ? SqlArray.empty(Types.OID)
        : new SqlArray(Types.OID, new int[] {types.length}, new int[] {0}, types);
  }

  private static void operators(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Operator operator : Operators.all()) {
      Function function = Functions.find(operator.function());
      if (function != null && BuiltInObject.isImplemented(function)) {
        SqlType left = operator.left();
        var _ =
            rows.next()
                .set("oid", operator.id())
                .set("oprname", operator.symbol())
                .set("oprnamespace", SystemOids.PG_CATALOG)
                .set("oprowner", SystemOids.OWNER)
                .set("oprkind", left == null ? "l" : "b")
                .set("oprleft", left == null ? 0 : left.oid())
                .set("oprright", operator.right().oid())
                .set("oprresult", operator.result().oid())
                .set("oprcom", operator.commutator())
                .set("oprnegate", operator.negator())
                .set("oprcode", operator.function())
                .all(0, "oprrest", "oprjoin")
                .all(false, "oprcanmerge", "oprcanhash")
                .copy(RecordedRows.find("pg_operator", operator.id()));
      }
    }
    for (OperatorDescriptor own : catalog.customObjects().operators()) {
      Function function = catalog.customObjects().function(own.function());
      var _ =
          rows.next()
              .set("oid", own.id())
              .set("oprname", own.name())
              .set("oprnamespace", own.schema())
              .set("oprowner", catalog.owner(own.id()).id())
              .set("oprkind", own.left() == 0 ? "l" : "b")
              .set("oprleft", own.left())
              .set("oprright", own.right())
              .set("oprresult", function == null ? 0 : function.result().oid())
              .set("oprcom", own.commutator())
              .set("oprnegate", own.negator())
              .set("oprcode", own.function())
              .set("oprrest", own.hints().restrict())
              .set("oprjoin", own.hints().join())
              .set("oprcanmerge", own.hints().merges())
              .set("oprcanhash", own.hints().hashes());
    }
  }

  private static void casts(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    int id = CASTS_FROM;
    for (RangeDescriptor range : catalog.ofKind(RangeDescriptor.class)) {
      var _ =
          rows.next()
              .set("oid", range.castId())
              .set("castsource", range.id())
              .set("casttarget", range.multirangeId())
              .set("castfunc", RangeConstructors.cast(RangeType.of(catalog.type(range.id()))).id())
              .set("castcontext", "e")
              .set("castmethod", "f");
    }
    Map<Integer, Cast> all = new TreeMap<>();
    for (Cast builtIn : Casts.all()) {
      all.put(id++, builtIn);
    }
    for (CastDescriptor own : catalog.customObjects().casts()) {
      Cast.Method method = own.function() == 0 ? Cast.Method.INPUT_OUTPUT : Cast.Method.FUNCTION;
      all.put(
          own.id(), new Cast(own.source(), own.target(), own.function(), own.context(), method));
    }
    for (Map.Entry<Integer, Cast> each : all.entrySet()) {
      Cast cast = each.getValue();
      String context =
          switch (cast.context()) {
            case IMPLICIT -> "i";
            case ASSIGNMENT -> "a";
            case EXPLICIT -> "e";
          };
      String method =
          switch (cast.method()) {
            case FUNCTION -> "f";
            case BINARY -> "b";
            case INPUT_OUTPUT -> "i";
          };
      var _ =
          rows.next()
              .set("oid", each.getKey())
              .set("castsource", cast.source())
              .set("casttarget", cast.target())
              .set("castfunc", cast.function())
              .set("castcontext", context)
              .set("castmethod", method);
    }
  }
}
