package io.halcyon.sql.system;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.session.Acting;
import io.halcyon.sql.session.SessionContext;
import io.halcyon.sql.text.AclText;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Whose an object is and who may use it, as system tables show it. Stateless.
public final class Rights {
  private Rights() {}

  /// Returns the name of a role; null if there is none of that OID.
  public static @Nullable String roleName(
      long oid, CatalogSnapshot catalog, SessionContext session) {
    return catalog.find((int) oid) instanceof RoleDescriptor role && !isEverybody(role)
        ? name(role, catalog, session)
        : null;
  }

  /// Returns the OID of a role; null if there is none of that name.
  public static @Nullable Long roleId(
      String name, CatalogSnapshot catalog, SessionContext session) {
    return RoleRows.all(catalog).stream()
        .filter(role -> name(role, catalog, session).equals(name))
        .map(role -> (long) role.id())
        .findFirst()
        .orElse(null);
  }

  /// Where nobody proves who he is, a name without a role stands for the owner of everything.
  static String name(RoleDescriptor role, CatalogSnapshot catalog, SessionContext session) {
    String user = Acting.of(session).sessionUser();
    return role.id() == PgServer.OWNER && catalog.role(user) == null ? user : role.name();
  }

  static String ownerName(int object, CatalogSnapshot catalog, SessionContext session) {
    return name(catalog.owner(object), catalog, session);
  }

  /// Returns the privileges on an object; null if they are those of a new one.
  ///
  /// @param kind of the object, as {@link AclText#ofNew} has it
  static @Nullable SqlArray granted(
      int object, String kind, CatalogSnapshot catalog, SessionContext session) {
    List<String> usual = AclText.ofNew(kind, ownerName(object, catalog, session));
    List<String> items = ofRoles(object, kind, catalog, session);
    // Of the schema public, NULL would be taken to say that it is as it was made: open to all.
    boolean isPublic =
        kind.equals("n") && catalog.schemaName(object).equals(SchemaDescriptor.PUBLIC_NAME);
    return items.equals(usual) && !isPublic ? null : SqlArray.of(Types.TEXT, items);
  }

  /// Returns the privileges on a database; null if they are those of a new one.
  static @Nullable SqlArray granted(
      DatabaseDescriptor database, CatalogSnapshot catalog, SessionContext session) {
    String grantor = ownerName(database.id(), catalog, session);
    List<String> usual = AclText.ofNew("d", grantor);
    List<String> items = new ArrayList<>();
    if (!database.ofEverybody().isEmpty()) {
      items.add(item(catalog.everybody(), database.ofEverybody(), grantor, catalog, session));
    }
    items.addAll(ofRoles(database.id(), "d", catalog, session));
    return items.equals(usual) ? null : SqlArray.of(Types.TEXT, items);
  }

  /// Returns the privileges on a function; null if they are those of a new one.
  static @Nullable SqlArray granted(
      FunctionDescriptor function, CatalogSnapshot catalog, SessionContext session) {
    List<String> usual = AclText.ofNew("f", ownerName(function.id(), catalog, session));
    List<String> items = ofRoles(function.id(), "f", catalog, session);
    if (!function.restricted()) {
      items.addFirst(usual.getFirst());
    }
    return items.equals(usual) ? null : SqlArray.of(Types.TEXT, items);
  }

  /// Returns what an object's owner has kept, and then what other roles have been granted.
  private static List<String> ofRoles(
      int object, String kind, CatalogSnapshot catalog, SessionContext session) {
    RoleDescriptor owner = catalog.owner(object);
    List<String> items = new ArrayList<>();
    Set<Privilege> kept = EnumSet.allOf(Privilege.class);
    kept.removeIf(each -> AclText.allOf(kind).indexOf(each.letter) < 0);
    kept.removeAll(owner.forgoneOn(object));
    if (!kept.isEmpty()) {
      items.add(item(owner, kept, name(owner, catalog, session), catalog, session));
    }
    for (RoleDescriptor role : catalog.roles()) {
      Set<Privilege> allowed = role.privileges().getOrDefault(object, Set.of());
      if (!allowed.isEmpty() && role.id() != owner.id()) {
        items.add(item(role, allowed, name(owner, catalog, session), catalog, session));
      }
    }
    return items;
  }

  /// Returns an `aclitem`.
  static String item(
      RoleDescriptor grantee,
      Collection<Privilege> allowed,
      String grantor,
      CatalogSnapshot catalog,
      SessionContext session) {
    String letters =
        allowed.stream()
            .sorted()
            .map(each -> String.valueOf(each.letter))
            .collect(Collectors.joining());
    return AclText.item(
        isEverybody(grantee) ? "" : name(grantee, catalog, session), letters, grantor);
  }

  static boolean isEverybody(RoleDescriptor role) {
    return role.id() == RoleDescriptor.PUBLIC.id();
  }
}
