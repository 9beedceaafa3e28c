package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.auth.privilege.Acl;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DefaultPrivilege;
import io.halcyon.sql.catalog.DefaultPrivilege.Kind;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Produces `pg_default_acl`, from which psql and `pg_dump` read default privileges. Stateless.
final class PgDefaultAcl {
  /// The start of the OID range reserved for these rows.
  private static final long OIDS_FROM = 7L << 28;

  /// The key of one row.
  private record Scope(int owner, int schema, Kind kind) {
    static Scope of(DefaultPrivilege each) {
      return new Scope(each.owner(), each.schema(), each.kind());
    }

    boolean isAnywhere(CatalogSnapshot catalog) {
      return schema == DefaultPrivilege.anywhereIn(catalog);
    }
  }

  private PgDefaultAcl() {}

  static List<SystemTable> tables() {
    return List.of(SystemTable.of("pg_catalog.pg_default_acl", PgDefaultAcl::rows));
  }

  private static void rows(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    List<Scope> scopes =
        catalog.roles().stream()
            .flatMap(role -> role.defaults().stream())
            .filter(each -> each.holdsIn(catalog))
            .map(Scope::of)
            .distinct()
            .sorted(
                Comparator.comparingInt(Scope::owner)
                    .thenComparingInt(Scope::schema)
                    .thenComparing(Scope::kind))
            .toList();
    long oid = OIDS_FROM;
    for (Scope scope : scopes) {
      var _ =
          rows.next()
              .set("oid", oid++)
              .set("defaclrole", scope.owner())
              .set("defaclnamespace", scope.isAnywhere(catalog) ? 0 : scope.schema())
              .set("defaclobjtype", letter(scope.kind()))
              .set("defaclacl", SqlArray.of(Types.TEXT, items(scope, catalog, session)));
    }
  }

  private static String letter(Kind kind) {
    return switch (kind) {
      case TABLES -> "r";
      case SEQUENCES -> "S";
      case SCHEMAS -> "n";
      case DATABASES -> "d";
      case TABLESPACES -> "t";
      case FUNCTIONS -> "f";
      case TYPES -> "T";
    };
  }

  /// Returns a row's ACL items. Database-wide defaults replace the built-in ones; per-schema
  /// defaults add to them.
  private static List<String> items(Scope scope, CatalogSnapshot catalog, SessionContext session) {
    List<Acl.Item> items = new ArrayList<>();
    for (RoleDescriptor role : catalog.roles()) {
      for (Privilege privilege : scope.kind().privileges()) {
        var plain =
            new DefaultPrivilege(
                scope.owner(), scope.schema(), scope.kind(), privilege, false, false);
        boolean grantable = role.defaults().contains(plain.with(true, false));
        boolean builtIn =
            plain.isBuiltInFor(role.id(), catalog)
                && !role.defaults().contains(plain.with(false, true));
        if (grantable || builtIn || role.defaults().contains(plain)) {
          items.add(new Acl.Item(role.id(), scope.owner(), AclEntry.WHOLE, privilege, grantable));
        }
      }
    }
    return AclColumns.items(items, catalog, session);
  }
}
