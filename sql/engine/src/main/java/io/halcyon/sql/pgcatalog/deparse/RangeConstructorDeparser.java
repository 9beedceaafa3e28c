package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.context.RoutineText;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Deparses a constructor of a user-defined range or multirange type. Immutable.
record RangeConstructorDeparser(Function function, CatalogView reader) implements RoutineText {
  /// Returns the deparser for an OID, or null if no constructor has that OID.
  static @Nullable RoutineText of(long oid, @Nullable CatalogView reader) {
    Function function =
        reader == null ? null : RangeDescriptor.constructor((int) oid, reader.snapshot());
    return reader == null || function == null
        ? null
        : new RangeConstructorDeparser(function, reader);
  }

  @Override
  public boolean isVisible() {
    return reader.rangeConstructors(List.of(function.name())).contains(function);
  }

  @Override
  public String name() {
    return type(function.result());
  }

  @Override
  public String signature() {
    return name() + "(" + String.join(",", Lists.map(function.arguments(), this::type)) + ")";
  }

  @Override
  public String arguments(boolean withDefaults) {
    return (function.variadicElement() == null ? "" : "VARIADIC ")
        + String.join(", ", Lists.map(function.arguments(), this::type));
  }

  @Override
  public String result() {
    return type(function.result());
  }

  @Override
  public @Nullable String sqlBody() {
    return null;
  }

  @Override
  public String definition() {
    return """
    CREATE OR REPLACE FUNCTION %s(%s)
     RETURNS %s
     LANGUAGE internal
     IMMUTABLE PARALLEL SAFE%s
    AS $function$%s$function$
    """
        .formatted(
            DdlDeparser.typeName(function.result(), List.of(), reader.snapshot()),
            arguments(false),
            result(),
            function.strict() ? " STRICT" : "",
            function.implementation());
  }

  private String type(SqlType type) {
    return DdlDeparser.typeName(type, reader.searchPath(), reader.snapshot());
  }
}
