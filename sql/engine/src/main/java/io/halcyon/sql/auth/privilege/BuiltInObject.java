package io.halcyon.sql.auth.privilege;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.BuiltInTriggers;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Set;

/// A built-in function or type, as the object of a privilege. The first role owns it. What that
/// role and `PUBLIC` have initially is implicit and cannot be revoked; grants are stored as {@link
/// AclEntry entries} of a database.
///
/// @param privilege the only privilege on it
/// @param open whether `PUBLIC` has the privilege initially
public record BuiltInObject(int oid, Privilege privilege, boolean open) {
  private static final Set<String> RESTRICTED_FUNCTIONS =
      Set.of(
          "pg_reload_conf",
          "pg_stat_reset",
          "pg_stat_reset_subscription_stats",
          "pg_stat_reset_single_table_counters",
          "pg_stat_statements_reset");

  public static BuiltInObject of(Function function) {
    return ofFunction(function.id(), function.name());
  }

  public static BuiltInObject ofFunction(int oid, String name) {
    return new BuiltInObject(oid, Privilege.EXECUTE, !RESTRICTED_FUNCTIONS.contains(name));
  }

  /// An array type has the privileges of its element type.
  public static BuiltInObject ofType(int oid) {
    SqlType type = Types.find(oid);
    return new BuiltInObject(
        type != null && type.isArray() ? type.elementOid() : oid, Privilege.USAGE, true);
  }

  /// Returns the functions that `PUBLIC` may not call initially.
  public static List<BuiltInObject> restricted() {
    return RESTRICTED_FUNCTIONS.stream()
        .sorted()
        .flatMap(name -> Functions.named(name).stream())
        .map(BuiltInObject::of)
        .toList();
  }

  /// Returns whether Halcyon implements a function, and so lists it in `pg_proc`.
  public static boolean isImplemented(Function function) {
    return function.isAggregate()
        || function.kind() == Function.Kind.WINDOW
        || Kernels.has(function)
        || BuiltInTriggers.has(function.id());
  }

  /// Returns the implicit items of its ACL.
  public List<Acl.Item> initialItems() {
    int owner = RoleDescriptor.FIRST.id();
    return Lists.map(
        open ? List.of(RoleDescriptor.PUBLIC.id(), owner) : List.of(owner),
        grantee -> new Acl.Item(grantee, owner, oid, privilege, false));
  }
}
