package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices.Asked;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `has_table_privilege` and its kin: what a role may do.
final class PrivilegeFunctions {
  private static final int REGPROCEDURE = 2202;
  private static final int REGCLASS = 2205;

  private PrivilegeFunctions() {}

  static void define(KernelTable table) {
    for (Asked kind :
        List.of(Asked.TABLE, Asked.SEQUENCE, Asked.SCHEMA, Asked.DATABASE, Asked.FUNCTION)) {
      define(table, "has_" + kind.name().toLowerCase(java.util.Locale.ROOT) + "_privilege", kind);
    }
    defineForColumns(table);
    define(table, "pg_has_role", Asked.ROLE);
    table.any(
        "row_security_active",
        (a, session) -> session.services().underPolicies((Long) of(a[0]), session));
    table.any(
        "row_security_active_name",
        (a, session) -> {
          Object oid = TextFormats.read(Types.byOid(REGCLASS), -1, (String) of(a[0]), session);
          return session.services().underPolicies((Long) oid, session);
        });
  }

  /// Role and object are named or given by OID; without a role it is the session's.
  private static void define(KernelTable table, String function, Asked kind) {
    for (String object : List.of("_name", "_id")) {
      table.any(
          function + object,
          (a, session) ->
              session.services().may(null, kind, object(kind, a[0], session), (String) of(a[1])));
      for (String role : List.of("_name", "_id")) {
        table.any(
            function + role + object,
            (a, session) ->
                session.services().may(a[0], kind, object(kind, a[1], session), (String) of(a[2])));
      }
    }
  }

  private static void defineForColumns(KernelTable table) {
    for (String role : List.of("", "_name", "_id")) {
      int at = role.isEmpty() ? 0 : 1;
      for (String relation : List.of("_name", "_id")) {
        table.any(
            "has_any_column_privilege" + role + relation,
            (a, session) ->
                session
                    .services()
                    .mayOnColumn(at == 0 ? null : a[0], of(a[at]), null, (String) of(a[at + 1])));
        for (String column : List.of("_name", "_attnum")) {
          table.any(
              "has_column_privilege" + role + relation + column,
              (a, session) ->
                  session
                      .services()
                      .mayOnColumn(
                          at == 0 ? null : a[0], of(a[at]), a[at + 1], (String) of(a[at + 2])));
        }
      }
    }
  }

  private static Object object(Asked kind, @Nullable Object given, SessionContext session) {
    return kind == Asked.FUNCTION && given instanceof String signature
        ? TextFormats.read(Types.byOid(REGPROCEDURE), -1, signature, session)
        : of(given);
  }

  /// The functions are strict: none of their arguments is NULL.
  private static Object of(@Nullable Object argument) {
    return java.util.Objects.requireNonNull(argument);
  }
}
