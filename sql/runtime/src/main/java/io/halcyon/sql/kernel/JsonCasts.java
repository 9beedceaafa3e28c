package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.UserCasts;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Vector;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The user-defined casts to `json`, by which `to_json` and its relatives convert the scalars of
/// user-defined and extension types (PostgreSQL manual, 9.16.1). They are looked up for each value,
/// because the types within a `record` are known only then. Stateless.
final class JsonCasts {
  private JsonCasts() {}

  /// Returns the function of a type's cast; null if there is none.
  static @Nullable Function function(SqlType type, SessionContext session) {
    if (type.oid() < CatalogSnapshot.FIRST_USER_ID && !Extension.has(type)) {
      return null;
    }
    CatalogView view = session.services().lastCatalogView();
    UserCasts.Defined cast =
        view == null ? null : view.snapshot().customObjects().find(type, Types.JSON);
    return cast != null
            && cast.pathway() instanceof Casts.Pathway.Call(Function function)
            && session.services().objectAccess().appliesCast(cast.id(), session)
        ? function
        : null;
  }

  /// Returns a value as `json`; null if its type has no cast.
  static @Nullable String apply(SqlType type, Object value, SessionContext session) {
    Function function = function(type, session);
    if (function == null) {
      return null;
    }
    // A cast function may also take a type modifier, and whether the cast is explicit.
    List<SqlType> types =
        List.of(type, Types.INT4, Types.BOOL).subList(0, function.arguments().size());
    List<Object> values = List.of(value, -1, true);
    Vector[] arguments = new Vector[types.size()];
    Arrays.setAll(arguments, i -> Vector.repeat(types.get(i).physicalType(), values.get(i), 1));
    Kernel kernel = Kernels.of(function, new CallTypes(types, Types.JSON, false));
    if (kernel.apply(arguments, 1, session).get(0) instanceof String json) {
      return json;
    }
    throw new SqlError(
        SqlState.NULL_VALUE_NOT_ALLOWED,
        "cast function %s returned NULL".formatted(function.signature()));
  }
}
