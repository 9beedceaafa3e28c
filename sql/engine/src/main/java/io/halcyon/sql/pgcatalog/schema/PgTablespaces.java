package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `pg_tablespace`, and the columns of other system tables that refer to it. Stateless.
final class PgTablespaces {
  static final long CATALOG = 1213;

  private PgTablespaces() {}

  static void rows(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    var _ =
        rows.next()
            .set("oid", TablespaceDescriptor.DEFAULT_ID)
            .set("spcname", TablespaceDescriptor.DEFAULT_NAME)
            .set("spcowner", SystemOids.OWNER);
    for (TablespaceDescriptor tablespace : catalog.tablespaces().all()) {
      List<String> options = tablespace.options().asSql();
      var _ =
          rows.next()
              .set("oid", tablespace.id())
              .set("spcname", tablespace.name())
              .set("spcowner", catalog.owner(tablespace.id()).id())
              .set("spcacl", AclColumns.acl(tablespace.id(), "t", catalog, session))
              .set("spcoptions", options.isEmpty() ? null : SqlArray.of(Types.TEXT, options));
    }
  }

  static int oid(DatabaseDescriptor database) {
    return database.tablespace() == 0 ? TablespaceDescriptor.DEFAULT_ID : database.tablespace();
  }

  /// Returns `reltablespace`. A pinned table always names its tablespace, so that its dump stays
  /// pinned in any database. An unpinned one names `pg_default` where it would inherit another.
  static int oid(TableDescriptor table, CatalogSnapshot catalog) {
    TablespaceDescriptor own = catalog.tablespaces().ofGroup(table.group());
    if (own != null) {
      return own.id();
    }
    boolean inherits =
        catalog.database().tablespace() != 0
            || !catalog.tablespaces().groupsBehind(table.uses()).isEmpty();
    return inherits && !table.temporary() ? TablespaceDescriptor.DEFAULT_ID : 0;
  }

  static @Nullable String name(TableDescriptor table, CatalogSnapshot catalog) {
    return oid(table, catalog) == 0 ? null : catalog.tablespaces().nameOf(table.group());
  }
}
