package io.halcyon.sql.pgcatalog;

import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.type.SqlType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The row type of a system table, or its array type. It appears in the catalogs and in `regtype`,
/// but declarations cannot use it.
public record SystemRowType(String schema, String table, boolean array) {
  private static final Map<Long, SystemRowType> BY_OID = new HashMap<>();

  static {
    for (SystemTable each : SystemTables.all()) {
      String schema = each.relation().schema();
      SqlType type = each.rowType();
      BY_OID.put((long) type.oid(), new SystemRowType(schema, type.name(), false));
      BY_OID.put((long) type.arrayOid(), new SystemRowType(schema, type.name(), true));
    }
  }

  public static @Nullable SystemRowType find(long oid) {
    return BY_OID.get(oid);
  }

  /// Returns the OID of the system row type that a name resolves to, or null if there is none.
  public static @Nullable Long oidOf(TypeName name, CatalogView reader) {
    RelationDescriptor relation = reader.relation(name.name().parts());
    return SystemTables.all().stream()
        .filter(each -> each.relation().equals(relation))
        .map(SystemTable::rowType)
        .map(type -> (long) (name.arrayBounds().isEmpty() ? type.oid() : type.arrayOid()))
        .findAny()
        .orElse(null);
  }

  public String displayName(List<String> path) {
    return QuotedName.along(path, schema, table) + (array ? "[]" : "");
  }
}
