package io.halcyon.sql.pgcatalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.Acl;
import io.halcyon.sql.auth.privilege.BuiltInObject;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionRoles;
import io.halcyon.sql.text.scalar.AclText;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Formats the owner and ACL columns of system tables. Stateless.
public final class AclColumns {
  private AclColumns() {}

  /// Returns the name of a role, or null if no role has that OID.
  public static @Nullable String roleName(
      long oid, CatalogSnapshot catalog, SessionContext session) {
    return catalog.find((int) oid) instanceof RoleDescriptor role && !isPublic(role)
        ? name(role, catalog, session)
        : null;
  }

  /// Returns the OID of a role, or null if no role has that name.
  public static @Nullable Long roleId(
      String name, CatalogSnapshot catalog, SessionContext session) {
    return roles(catalog).stream()
        .filter(role -> name(role, catalog, session).equals(name))
        .map(role -> (long) role.id())
        .findFirst()
        .orElse(null);
  }

  /// Returns a role's display name. Without authentication, a login name that has no role is shown
  /// in place of the bootstrap superuser.
  public static String name(RoleDescriptor role, CatalogSnapshot catalog, SessionContext session) {
    String user = SecurityContext.of(session).login();
    return role.id() == SystemOids.OWNER
            && SessionRoles.isTrustedName(session)
            && catalog.role(user) == null
        ? user
        : role.name();
  }

  public static String ownerName(int object, CatalogSnapshot catalog, SessionContext session) {
    return name(catalog.owner(object), catalog, session);
  }

  /// Returns an object's ACL, or null if it equals the default.
  ///
  /// @param kind the object's kind, as for {@link AclText#ofNew}
  public static @Nullable SqlArray acl(
      int object, String kind, CatalogSnapshot catalog, SessionContext session) {
    List<String> usual = AclText.ofNew(kind, ownerName(object, catalog, session));
    // A relation and its row type share one list.
    String letters = AclText.allOf(kind);
    List<String> items =
        items(
            Lists.filter(
                Acl.of(catalog, object).items(),
                each ->
                    each.column() == AclEntry.WHOLE
                        && letters.indexOf(each.privilege().letter) >= 0),
            catalog,
            session);
    // For schema public, clients would read NULL as its initial ACL, which is open to all roles.
    boolean isPublic =
        kind.equals("n") && catalog.schemaName(object).equals(SchemaDescriptor.PUBLIC_NAME);
    return items.equals(usual) && !isPublic ? null : SqlArray.of(Types.TEXT, items);
  }

  /// Returns a database's ACL, or null if it equals the default.
  public static @Nullable SqlArray acl(
      DatabaseDescriptor database, CatalogSnapshot catalog, SessionContext session) {
    return acl(database.id(), "d", catalog, session);
  }

  /// Returns a function's ACL, or null if it equals the default.
  public static @Nullable SqlArray acl(
      FunctionDescriptor function, CatalogSnapshot catalog, SessionContext session) {
    return acl(function.id(), "f", catalog, session);
  }

  /// Returns a function from a built-in object to its ACL, which is null if it equals the default.
  public static Function<BuiltInObject, @Nullable SqlArray> ofBuiltIns(
      CatalogSnapshot catalog, SessionContext session) {
    List<Acl.Item> stored = Acl.of(catalog, catalog.database().id()).items();
    return object -> {
      List<Acl.Item> granted =
          Lists.filter(
              stored,
              each -> each.column() == object.oid() && each.privilege() == object.privilege());
      if (granted.isEmpty() && object.open()) {
        return null;
      }
      List<Acl.Item> all = new ArrayList<>(object.initialItems());
      all.addAll(granted);
      return SqlArray.of(Types.TEXT, items(all, catalog, session));
    };
  }

  /// Returns a column's ACL, or null if it is empty.
  public static @Nullable SqlArray columnAcl(
      int relation, int column, CatalogSnapshot catalog, SessionContext session) {
    List<String> items =
        Acl.hasEntries(catalog, relation)
            ? ofColumn(relation, column, catalog, session)
            : List.of();
    return items.isEmpty() ? null : SqlArray.of(Types.TEXT, items);
  }

  private static List<String> ofColumn(
      int object, int column, CatalogSnapshot catalog, SessionContext session) {
    return items(
        Lists.filter(Acl.of(catalog, object).items(), each -> each.column() == column),
        catalog,
        session);
  }

  /// Returns an `aclitem` for each pair of grantee and grantor.
  public static List<String> items(
      List<Acl.Item> all, CatalogSnapshot catalog, SessionContext session) {
    Map<List<Integer>, List<Acl.Item>> pairs = new LinkedHashMap<>();
    all.forEach(each ->
        pairs
            .computeIfAbsent(List.of(each.grantee(), each.grantor()), _ -> new ArrayList<>())
            .add(each));
    List<String> items = new ArrayList<>();
    pairs.forEach((pair, held) ->
        items.add(
            AclText.item(
                Objects.requireNonNullElse(roleName(pair.getFirst(), catalog, session), ""),
                held.stream()
                    .sorted(Comparator.comparing(Acl.Item::privilege))
                    .map(each -> each.privilege().letter + (each.grantable() ? "*" : ""))
                    .collect(Collectors.joining()),
                String.valueOf(roleName(pair.getLast(), catalog, session)))));
    return items;
  }

  public static boolean isPublic(RoleDescriptor role) {
    return role.id() == RoleDescriptor.PUBLIC.id();
  }

  public static List<RoleDescriptor> roles(CatalogSnapshot catalog) {
    return catalog.roles().stream().filter(role -> !isPublic(role)).toList();
  }
}
