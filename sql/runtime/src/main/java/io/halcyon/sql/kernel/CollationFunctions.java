package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.PredefinedCollations;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The functions that describe collations.
final class CollationFunctions {
  private CollationFunctions() {}

  static void define(KernelTable table) {
    table.typed(
        "pg_collation_for",
        types -> (_, session) -> nameFor(types.arguments().getFirst(), session));
    table.oneIn("pg_collation_is_visible", CollationFunctions::isVisible);
    table.oneIn("pg_collation_actual_version", CollationFunctions::actualVersion);
    table.oneIn(
        "pg_database_collation_actual_version",
        (Long oid, SessionContext session) -> {
          if (catalog(session).snapshot().find(oid.intValue())
              instanceof DatabaseDescriptor database) {
            return version(database.collation());
          }
          throw missing("database", oid);
        });
  }

  private static @Nullable String nameFor(SqlType type, SessionContext session) {
    if (!type.collatable() && !type.equals(Types.UNKNOWN)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH, "collations are not supported by type " + type);
    }
    return type.collationOid() == 0 ? null : catalog(session).collationText(type.collationOid());
  }

  private static @Nullable Boolean isVisible(Long oid, SessionContext session) {
    if (PredefinedCollations.name(oid.intValue()) != null) {
      return true;
    }
    CatalogView catalog = catalog(session);
    return catalog.snapshot().find(oid.intValue()) instanceof CollationDescriptor own
        ? Boolean.valueOf(own.equals(catalog.userCollation(List.of(own.name()))))
        : null;
  }

  private static @Nullable String actualVersion(Long oid, SessionContext session) {
    String name = PredefinedCollations.name(oid.intValue());
    if (name != null) {
      return version(PredefinedCollations.find(name));
    }
    if (catalog(session).snapshot().find(oid.intValue()) instanceof CollationDescriptor own) {
      return version(own.definition());
    }
    throw missing("collation", oid);
  }

  private static @Nullable String version(@Nullable Collation collation) {
    return collation == null ? null : collation.refreshed().version();
  }

  private static SqlError missing(String kind, long oid) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT, "%s with OID %d does not exist".formatted(kind, oid));
  }

  private static CatalogView catalog(SessionContext session) {
    CatalogView seen = session.services().lastCatalogView();
    if (seen == null) {
      throw SqlError.unsupported("describing a collation outside of a session");
    }
    return seen;
  }
}
