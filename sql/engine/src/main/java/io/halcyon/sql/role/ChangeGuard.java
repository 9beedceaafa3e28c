package io.halcyon.sql.role;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Difference;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.OwnType;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.TemporaryAccess;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.context.Acting;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.privilege.Acl;
import io.halcyon.sql.privilege.Authority;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks DDL privileges by comparing the catalog before and after a statement. For any statement,
/// the user must own each changed or dropped object, and becomes the owner of each new one. The
/// check precedes the commit, so a rejected statement has no effect. Stateless.
public final class ChangeGuard {
  private ChangeGuard() {}

  /// Checks the statement's changes, and assigns owners and default privileges to new objects.
  ///
  /// @param before the catalog before the statement
  /// @param edit the transaction's catalog, with the statement's changes
  /// @throws SqlError 42501 if the user lacks a required privilege
  public static void settle(
      SessionContext session, Statement statement, CatalogSnapshot before, CatalogEdit edit) {
    settle(session, null, statement, before, edit, _ -> false);
  }

  /// @param named the owner of new objects; null for the current user
  /// @param allowed selects changes that are exempt because they cascade from an authorized change
  public static void settle(
      SessionContext session,
      @Nullable RoleDescriptor named,
      Statement statement,
      CatalogSnapshot before,
      CatalogEdit edit,
      Predicate<Difference> allowed) {
    Authority authority = Authority.of(before, session);
    RoleDescriptor maker = named == null ? authority.role() : named;
    if (!authority.isSuperuser()) {
      List<Difference> all = Difference.between(before, edit.snapshot());
      judge(authority, statement, before, all.stream().filter(allowed.negate()).toList());
    }
    for (Descriptor now : Difference.written(Difference.between(before, edit.snapshot()))) {
      if (now instanceof TableDescriptor table && Acl.hasEntries(before, table.id())) {
        revokeOnDroppedColumns(table, edit);
      }
      if (before.find(now.id()) != null || !isOwned(now)) {
        continue;
      }
      SchemaDescriptor temporary = edit.snapshot().temporarySchemaOf(now.id());
      if (temporary != null) {
        // Objects that a SECURITY DEFINER function creates are not accessible to its callers.
        boolean shared = Acting.of(session).reason() != Acting.Reason.DEFINER;
        edit.put(temporary.withAccess(now.id(), new TemporaryAccess(shared, List.of())));
      }
      if (now instanceof SequenceDescriptor sequence
          && before.find(sequence.ownerTable()) instanceof TableDescriptor table) {
        // A new column's sequence belongs to the table's owner, regardless of who added the column.
        Owners.transfer(edit, Set.of(sequence.id()), before.owner(table.id()));
      } else if (maker != null) {
        Owners.transfer(edit, Set.of(now.id()), maker);
      } else if (SchemaDescriptor.isTemporary(now)) {
        Owners.transfer(edit, Set.of(now.id()), RoleDescriptor.FIRST);
      }
      DefaultPrivileges.grant(edit, now);
    }
  }

  private static void revokeOnDroppedColumns(TableDescriptor table, CatalogEdit edit) {
    Set<Integer> left = table.numberedColumns().keySet();
    Acl acl = Acl.of(edit.snapshot(), table.id());
    acl.revoke(
        each -> each.column() != AclEntry.WHOLE && !left.contains(each.column()), false, true);
    acl.changes().forEach(edit::put);
  }

  /// Statements on roles, databases and tablespaces do their own privilege checks.
  private static boolean isOwned(Descriptor object) {
    return !(object instanceof RoleDescriptor
            || object instanceof DatabaseDescriptor
            || object instanceof TablespaceDescriptor)
        && object.id() != SchemaDescriptor.TEMPORARY.id();
  }

  private static void judge(
      Authority authority,
      Statement statement,
      CatalogSnapshot before,
      List<Difference> differences) {
    Set<Integer> made = new HashSet<>();
    for (Descriptor now : Difference.written(differences)) {
      Descriptor old = before.find(now.id());
      if (!isOwned(now)) {
        continue;
      }
      if (old == null) {
        requireMaking(authority, now, made);
        made.add(now.id());
      } else if (statement instanceof DataStatement.Truncate) {
        authority.requireOn(Privilege.TRUNCATE, now.id());
      } else {
        authority.requireOwner(now.id());
        if (place(now) != place(old)) {
          requireMaking(authority, now, made);
        }
      }
      requireReferences(authority, old, now, made);
      // A sequence owned by a table counts as part of that table.
      if (now instanceof SequenceDescriptor sequence
          && !(statement instanceof DataStatement.Truncate)
          && before.find(sequence.ownerTable()) instanceof TableDescriptor table) {
        authority.requireOwner(table.id());
      }
    }
    for (Difference each : differences) {
      if (each.now() == null && isOwned(each.latest())) {
        authority.requireOwner(each.latest().id());
      }
    }
  }

  /// Returns the id of an object's schema, or 0 if it has none.
  private static int place(Descriptor object) {
    return switch (object) {
      case Relation relation -> relation.schema();
      case OwnType type -> type.schema();
      case CollationDescriptor collation -> collation.schema();
      case FunctionDescriptor function -> function.schema();
      default -> 0;
    };
  }

  private static void requireMaking(Authority authority, Descriptor made, Set<Integer> others) {
    // The object would belong to the bootstrap superuser, so a function could run with all
    // privileges.
    if (authority.role() == null) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "the session's role has been dropped");
    }
    // A schema created by the same statement belongs to the user.
    int place = made instanceof SchemaDescriptor schema ? schema.database() : place(made);
    if (!others.contains(place)) {
      authority.require(Privilege.CREATE, place);
    }
  }

  /// Requires the privileges needed for new references to other relations.
  private static void requireReferences(
      Authority authority, @Nullable Descriptor old, Descriptor now, Set<Integer> made) {
    if (now instanceof TableDescriptor table) {
      List<ForeignKeyDescriptor> known =
          old instanceof TableDescriptor before ? before.foreignKeys() : List.of();
      for (ForeignKeyDescriptor key : table.foreignKeys()) {
        if (key.table() != table.id()
            && !made.contains(key.table())
            && !Lists.any(
                known,
                each ->
                    each.table() == key.table() && each.referenced().equals(key.referenced()))) {
          authority.requireOn(Privilege.REFERENCES, key.table(), key.referenced());
        }
      }
    }
    if (now instanceof Relation relation) {
      List<Integer> known = old instanceof Relation before ? before.uses() : List.of();
      // Privileges on the referenced relations themselves are checked at each read.
      relation.uses().stream()
          .filter(used -> !known.contains(used) && !made.contains(used))
          .forEach(authority::requireSchemaOf);
    }
  }
}
