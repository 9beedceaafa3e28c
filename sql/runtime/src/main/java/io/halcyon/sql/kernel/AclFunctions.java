package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.AclItem;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Functions of `aclitem`.
final class AclFunctions {

  private AclFunctions() {}

  static void define(KernelTable table) {
    table.rows(
        "aclexplode", (a, session) -> explode((SqlArray) Objects.requireNonNull(a[0]), session));
    table.two("aclitem_eq", (String a, String b) -> AclItem.parse(a).equals(AclItem.parse(b)));
    table.two(
        "aclcontains",
        (SqlArray acl, String item) ->
            Lists.any(AclItem.all(acl), each -> each.includes(AclItem.parse(item))));
    table.any("makeaclitem", AclFunctions::make);
  }

  private static List<Object[]> explode(SqlArray acl, SessionContext session) {
    List<Object[]> rows = new ArrayList<>();
    for (AclItem item : AclItem.all(acl)) {
      long grantor = AclItem.roleId(item.grantor(), session);
      long grantee = AclItem.roleId(item.grantee(), session);
      item.entries()
          .forEach(each ->
              rows.add(new Object[] {grantor, grantee, each.privilege(), each.grantable()}));
    }
    return rows;
  }

  private static String make(@Nullable Object[] arguments, SessionContext session) {
    long grantee = (Long) Objects.requireNonNull(arguments[0]);
    long grantor = (Long) Objects.requireNonNull(arguments[1]);
    String name = String.valueOf(arguments[2]).toUpperCase(Locale.ROOT);
    int bit = AclItem.NAMES.indexOf(name.equals("TEMP") ? "TEMPORARY" : name);
    if (bit < 0) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "unrecognized privilege type: \"%s\"".formatted(arguments[2]));
    }
    int grantable = Boolean.TRUE.equals(arguments[3]) ? 1 << bit : 0;
    return new AclItem(
            grantee == 0 ? "" : role(grantee, session), 1 << bit, grantable, role(grantor, session))
        .toString();
  }

  private static String role(long oid, SessionContext session) {
    return Objects.requireNonNullElse(
        session.services().displayNames().roleName(oid, session), Long.toString(oid));
  }
}
