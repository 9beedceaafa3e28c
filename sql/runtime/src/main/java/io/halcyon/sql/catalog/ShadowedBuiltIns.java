package io.halcyon.sql.catalog;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import java.util.List;
import java.util.function.IntPredicate;

/// Refuses the name of a built-in type, collation or text search object where PostgreSQL would find
/// a user's object. Following the search path instead would let a new object change what the body
/// of an indexed function computes. Stateless.
final class ShadowedBuiltIns {
  private static final String SYSTEM = "pg_catalog";

  private ShadowedBuiltIns() {}

  /// @param name has resolved to a built-in object
  /// @param hasNamesake whether the schema with an id has an object of that kind and name
  /// @throws SqlError 0A000 if the name is unqualified, and such a schema precedes `pg_catalog`
  static void refuse(
      List<String> name, List<String> path, CatalogSnapshot catalog, IntPredicate hasNamesake) {
    if (name.size() > 1) {
      return;
    }
    for (String earlier : path.subList(0, Math.max(0, path.indexOf(SYSTEM)))) {
      SchemaDescriptor schema = catalog.schema(earlier);
      if (schema != null && hasNamesake.test(schema.id())) {
        throw SqlError.unsupported(
                "overriding the built-in \"%s\" through the search path".formatted(name.getFirst()))
            .withHint(
                "Write %s or %s."
                    .formatted(
                        QuotedName.joined(List.of(earlier, name.getFirst())),
                        QuotedName.joined(List.of(SYSTEM, name.getFirst()))));
      }
    }
  }
}
