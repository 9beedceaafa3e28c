package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Mode;
import io.halcyon.sql.catalog.FunctionDescriptor.Parameter;
import io.halcyon.sql.catalog.PlannerHints;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.context.RoutineText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.settings.StoredSettings;
import io.halcyon.sql.type.SqlType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Deparses a user-defined function into SQL that keeps its meaning under the reader's search path.
/// Immutable.
public record FunctionDeparser(FunctionDescriptor function, CatalogView reader)
    implements RoutineText {
  /// Returns the deparser for an OID, or null if no user-defined function has that OID.
  public static @Nullable FunctionDeparser of(long oid, @Nullable CatalogView reader) {
    return reader != null
            && reader.snapshot().find((int) oid) instanceof FunctionDescriptor function
        ? new FunctionDeparser(function, reader)
        : null;
  }

  @Override
  public boolean isVisible() {
    return reader.visibleUserFunctions(List.of(function.name())).contains(function);
  }

  @Override
  public String name() {
    return isVisible() ? QuotedName.of(function.name()) : wholeName();
  }

  private String wholeName() {
    return QuotedName.joined(
        List.of(reader.snapshot().schemaName(function.schema()), function.name()));
  }

  @Override
  public String signature() {
    return function.argumentTypes().stream()
        .map(this::type)
        .collect(Collectors.joining(",", name() + "(", ")"));
  }

  @Override
  public String arguments(boolean withDefaults) {
    List<String> all = new ArrayList<>();
    for (Parameter each : function.parameters()) {
      String text = each.defaultText();
      if (each.mode() != Mode.TABLE) {
        all.add(
            (each.mode() == Mode.IN && !function.procedure() ? "" : each.mode() + " ")
                + declared(each)
                + (text != null && withDefaults
                    ? " DEFAULT "
                        + DefaultValueDeparser.of(
                            text,
                            reader.snapshot().type(each.type()),
                            reader.searchPath(),
                            reader.snapshot())
                    : ""));
      }
    }
    return String.join(", ", all);
  }

  private String declared(Parameter parameter) {
    return (parameter.name().isEmpty() ? "" : QuotedName.of(parameter.name()) + " ")
        + type(parameter.type());
  }

  @Override
  public @Nullable String result() {
    if (function.procedure()) {
      return null;
    }
    List<String> columns =
        function.parameters().stream()
            .filter(each -> each.mode() == Mode.TABLE)
            .map(this::declared)
            .toList();
    if (!columns.isEmpty()) {
      return "TABLE(" + String.join(", ", columns) + ")";
    }
    CatalogSnapshot catalog = reader.snapshot();
    return (function.returnsSet() ? "SETOF " : "")
        + (catalog.find(function.rowsOf()) instanceof Relation relation
            ? QuotedName.along(
                reader.searchPath(), catalog.schemaName(relation.schema()), relation.name())
            : type(function.result()));
  }

  private String type(int oid) {
    SqlType type = reader.snapshot().type(oid);
    return oid < CatalogSnapshot.FIRST_USER_ID && !Extension.has(type)
        ? type.displayName()
        : DdlDeparser.typeName(type, reader.searchPath(), reader.snapshot());
  }

  private String settings() {
    StringBuilder lines = new StringBuilder();
    new TreeMap<>(StoredSettings.ofFunction(function.settings()))
        .forEach((name, value) -> {
          // A search path is a list of identifiers, each quoted if necessary.
          String text =
              name.equals("search_path")
                  ? value.replaceAll("(^|, )\"\"(?=,|$)", "$1''")
                  : QuotedLiteral.of(value);
          lines.append(
              " SET %s TO %s\n".formatted(QuotedName.joined(List.of(name.split("\\.", -1))), text));
        });
    return lines.toString();
  }

  @Override
  public String definition() {
    if (function.aggregate() != null) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "\"%s\" is an aggregate function".formatted(function.name()));
    }
    PlannerHints hints = function.hintsOrDefault();
    PlannerHints usual = PlannerHints.DEFAULT;
    String attributes =
        (function.volatility() == Function.Volatility.VOLATILE ? "" : " " + function.volatility())
            + (hints.parallel() == usual.parallel() ? "" : " PARALLEL " + hints.parallel())
            + (function.strict() ? " STRICT" : "")
            + (function.definer() ? " SECURITY DEFINER" : "")
            + estimate("COST", hints.cost(), usual.cost())
            + estimate("ROWS", hints.rows(), usual.rows());
    return "CREATE OR REPLACE %s %s(%s)\n%s LANGUAGE %s\n%s%s\n"
        .formatted(
            function.kind().toUpperCase(Locale.ROOT),
            wholeName(),
            arguments(true),
            function.procedure() ? "" : " RETURNS " + result() + "\n",
            function.language().name().toLowerCase(Locale.ROOT),
            (attributes.isEmpty() ? "" : attributes + "\n") + settings(),
            function.bound() ? sqlBody() : "AS " + quotedBody());
  }

  private static String estimate(String name, float value, float usual) {
    return value == usual
        ? ""
        : " "
            + name
            + " "
            + new BigDecimal(Float.toString(value)).stripTrailingZeros().toPlainString();
  }

  @Override
  public @Nullable String sqlBody() {
    return function.bound() ? new BodyDeparser(function, reader).clause() : null;
  }

  private String quotedBody() {
    String quote = "$" + function.kind();
    while (function.body().contains(quote)) {
      quote += "x";
    }
    return quote + "$" + function.body() + quote + "$";
  }
}
