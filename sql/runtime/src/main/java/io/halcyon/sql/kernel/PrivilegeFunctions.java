package io.halcyon.sql.kernel;

import io.halcyon.sql.text.CheckedNames;
import io.halcyon.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// `row_security_active`: whether policies apply to the current role.
final class PrivilegeFunctions {
  private static final int REGCLASS = 2205;

  private PrivilegeFunctions() {}

  static void define(KernelTable table) {
    table.any(
        "row_security_active",
        (a, session) ->
            session.services().objectAccess().isRowSecurityActive((Long) of(a[0]), session));
    table.any(
        "row_security_active_name",
        (a, session) -> {
          Object oid = CheckedNames.read(Types.byOid(REGCLASS), -1, (String) of(a[0]), session);
          return session.services().objectAccess().isRowSecurityActive((Long) oid, session);
        });
  }

  /// The functions are strict: none of their arguments is NULL.
  private static Object of(@Nullable Object argument) {
    return java.util.Objects.requireNonNull(argument);
  }
}
