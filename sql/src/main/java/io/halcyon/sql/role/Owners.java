package io.halcyon.sql.role;

import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.catalog.CatalogEdit;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.engine.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.session.SessionContext;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Gives objects other owners. Stateless.
public final class Owners {
  private Owners() {}

  /// Gives an object to a role, a table with the sequences of its columns.
  ///
  /// @throws SqlError 42501 if the session's user does not own it, or is no member of that role;
  ///   42704 if there is no such role
  public static void give(
      EngineTransaction transaction, SessionContext session, Descriptor object, RoleSpec to) {
    CatalogSnapshot catalog = transaction.snapshot();
    Authority authority = Authority.of(catalog, session);
    authority.requireOwner(object.id());
    RoleDescriptor owner = role(catalog, session, authority, to);
    if (!authority.includes(owner)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "must be member of role \"%s\"".formatted(owner.name()),
          to.at());
    }
    if (object instanceof Relation relation && !authority.isSuperuser()) {
      Authority.of(catalog, owner.name()).require(Privilege.CREATE, relation.schema());
    }
    Set<Integer> given = new TreeSet<>(Set.of(object.id()));
    for (Descriptor other : catalog.all()) {
      if (other instanceof SequenceDescriptor sequence && sequence.ownerTable() == object.id()) {
        given.add(sequence.id());
      }
    }
    transfer(transaction.edit(), given, owner);
  }

  /// Makes objects a role's, whoever has owned them.
  static void transfer(CatalogEdit edit, Set<Integer> given, RoleDescriptor owner) {
    for (RoleDescriptor role : List.copyOf(edit.snapshot().roles())) {
      if (role.owns().stream().anyMatch(given::contains)) {
        edit.put(role.disowning(given));
      }
    }
    // What nobody owns is the first role's.
    if (owner.id() != RoleDescriptor.FIRST.id()
        && edit.snapshot().find(owner.id()) instanceof RoleDescriptor now) {
      edit.put(now.owning(given));
    }
  }

  /// Where nobody is asked who he is, a user without a role is as good as the first one.
  private static RoleDescriptor role(
      CatalogSnapshot catalog, SessionContext session, Authority authority, RoleSpec to) {
    boolean self = to.kind() != RoleSpec.Kind.NAMED || session.user().equals(to.name());
    return self && authority.role() == null && authority.isSuperuser()
        ? RoleDescriptor.FIRST
        : RoleChanges.role(catalog, session, to);
  }
}
