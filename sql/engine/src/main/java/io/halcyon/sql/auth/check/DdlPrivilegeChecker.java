package io.halcyon.sql.auth.check;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.auth.privilege.Acl;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.auth.role.DefaultPrivileges;
import io.halcyon.sql.auth.role.Owners;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks DDL privileges by comparing the catalog before and after a statement. For any statement,
/// the user must own each changed or dropped object, and becomes the owner of each new one. The
/// check precedes the commit, so a rejected statement has no effect. Stateless.
public final class DdlPrivilegeChecker {
  private DdlPrivilegeChecker() {}

  /// Checks the statement's changes, and assigns owners and default privileges to new objects.
  ///
  /// @param before the catalog before the statement
  /// @param edit the transaction's catalog, with the statement's changes
  /// @throws SqlError 42501 if the user lacks a required privilege
  public static void checkAndAssignOwners(
      SessionContext session, Statement statement, CatalogSnapshot before, CatalogEdit edit) {
    checkAndAssignOwners(session, null, statement, before, edit, _ -> false);
  }

  /// @param named the owner of new objects; null for the current user
  /// @param allowed selects changes that are exempt because they cascade from an authorized change
  public static void checkAndAssignOwners(
      SessionContext session,
      @Nullable RoleDescriptor named,
      Statement statement,
      CatalogSnapshot before,
      CatalogEdit edit,
      Predicate<DescriptorDiff> allowed) {
    PrivilegeChecker privilegeChecker = PrivilegeChecker.of(before, session);
    RoleDescriptor owner = named == null ? privilegeChecker.role() : named;
    if (!privilegeChecker.isSuperuser()) {
      List<DescriptorDiff> all = DescriptorDiff.between(before, edit.snapshot());
      check(privilegeChecker, statement, before, all.stream().filter(allowed.negate()).toList());
    }
    for (Descriptor current :
        DescriptorDiff.written(DescriptorDiff.between(before, edit.snapshot()))) {
      if (current instanceof TableDescriptor table && Acl.hasEntries(before, table.id())) {
        revokeOnDroppedColumns(table, edit);
      }
      if (before.find(current.id()) != null || !isOwned(current)) {
        continue;
      }
      if (current instanceof SequenceDescriptor sequence
          && before.find(sequence.ownerTable()) instanceof TableDescriptor table) {
        // A new column's sequence belongs to the table's owner, regardless of who added the column.
        Owners.transfer(edit, Set.of(sequence.id()), before.owner(table.id()));
      } else if (owner != null) {
        Owners.transfer(edit, Set.of(current.id()), owner);
      } else if (SchemaDescriptor.isTemporary(current)) {
        Owners.transfer(edit, Set.of(current.id()), RoleDescriptor.FIRST);
      }
      DefaultPrivileges.grant(edit, current);
    }
  }

  private static void revokeOnDroppedColumns(TableDescriptor table, CatalogEdit edit) {
    Set<Integer> left = table.numberedColumns().keySet();
    Acl acl = Acl.of(edit.snapshot(), table.id());
    acl.revoke(
        each -> each.column() != AclEntry.WHOLE && !left.contains(each.column()), false, true);
    acl.changes().forEach(edit::put);
  }

  /// Statements on roles, databases, casts and tablespaces do their own privilege checks.
  private static boolean isOwned(Descriptor object) {
    return !(object instanceof RoleDescriptor
            || object instanceof DatabaseDescriptor
            || object instanceof CastDescriptor
            || object instanceof TablespaceDescriptor)
        && object.id() != SchemaDescriptor.TEMPORARY.id();
  }

  private static void check(
      PrivilegeChecker privilegeChecker,
      Statement statement,
      CatalogSnapshot before,
      List<DescriptorDiff> differences) {
    Set<Integer> created = new HashSet<>();
    var types = new TypeUsageChecker(privilegeChecker, statement, before);
    for (Descriptor current : DescriptorDiff.written(differences)) {
      Descriptor old = before.find(current.id());
      if (!isOwned(current)) {
        types.check(old, current);
        continue;
      }
      if (old == null) {
        requireCreate(privilegeChecker, current, created);
        created.add(current.id());
      } else if (statement instanceof DataStatement.Truncate) {
        privilegeChecker.requireOn(Privilege.TRUNCATE, current.id());
      } else {
        privilegeChecker.requireOwner(current.id());
        if (schemaOf(current) != schemaOf(old)) {
          requireCreate(privilegeChecker, current, created);
        }
      }
      types.check(old, current);
      requireReferences(privilegeChecker, old, current, created);
      // A sequence owned by a table counts as part of that table.
      if (current instanceof SequenceDescriptor sequence
          && !(statement instanceof DataStatement.Truncate)
          && before.find(sequence.ownerTable()) instanceof TableDescriptor table) {
        privilegeChecker.requireOwner(table.id());
      }
    }
    for (DescriptorDiff each : differences) {
      if (each.newDescriptor() == null && isOwned(each.latest())) {
        privilegeChecker.requireOwner(each.latest().id());
      }
    }
  }

  /// Returns the id of an object's schema, or 0 if it has none.
  static int schemaOf(Descriptor object) {
    return switch (object) {
      case Relation relation -> relation.schema();
      case UserDefinedType type -> type.schema();
      case CollationDescriptor collation -> collation.schema();
      case CustomObject custom -> custom.namespace();
      case FunctionDescriptor function -> function.schema();
      default -> 0;
    };
  }

  private static void requireCreate(
      PrivilegeChecker privilegeChecker, Descriptor created, Set<Integer> others) {
    // The object would belong to the bootstrap superuser, so a function could run with all
    // privileges.
    if (privilegeChecker.role() == null) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "the session's role has been dropped");
    }
    // A schema created by the same statement belongs to the user.
    int place =
        switch (created) {
          case SchemaDescriptor schema -> schema.database();
          case PublicationDescriptor publication -> publication.database();
          default -> schemaOf(created);
        };
    if (!others.contains(place)) {
      privilegeChecker.require(Privilege.CREATE, place);
    }
  }

  /// Requires the privileges needed for new references to other relations.
  private static void requireReferences(
      PrivilegeChecker privilegeChecker,
      @Nullable Descriptor old,
      Descriptor current,
      Set<Integer> created) {
    if (current instanceof TableDescriptor table) {
      List<ForeignKeyDescriptor> known =
          old instanceof TableDescriptor before ? before.foreignKeys() : List.of();
      for (ForeignKeyDescriptor key : table.foreignKeys()) {
        if (key.table() != table.id()
            && !created.contains(key.table())
            && !Lists.any(
                known,
                each ->
                    each.table() == key.table() && each.referenced().equals(key.referenced()))) {
          privilegeChecker.requireOn(Privilege.REFERENCES, key.table(), key.referenced());
        }
      }
    }
    if (current instanceof Relation relation) {
      List<Integer> known = old instanceof Relation before ? before.uses() : List.of();
      // Privileges on the referenced relations themselves are checked at each read.
      relation.uses().stream()
          .filter(used -> !known.contains(used) && !created.contains(used))
          .forEach(privilegeChecker::requireSchemaOf);
    }
  }
}
