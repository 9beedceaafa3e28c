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

/// Judges a change of the schema by what it has done to the catalog: whatever the statement was,
/// its user must own what is changed or gone, and owns what is new. Nothing of it is committed yet,
/// so that what is refused has not happened. Stateless.
public final class ChangeGuard {
  private ChangeGuard() {}

  /// @param before the catalog as it was before the statement
  /// @param edit the transaction's catalog, with the statement's changes
  /// @throws SqlError 42501 if the user may not do that
  public static void settle(
      SessionContext session, Statement statement, CatalogSnapshot before, CatalogEdit edit) {
    settle(session, null, statement, before, edit, _ -> false);
  }

  /// @param named whose the new objects are to be; null for the user's
  /// @param allowed what only follows from something that the user was found to have the right to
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
        // What a SECURITY DEFINER function creates is kept from its callers.
        boolean shared = Acting.of(session).reason() != Acting.Reason.DEFINER;
        edit.put(temporary.withAccess(now.id(), new TemporaryAccess(shared, List.of())));
      }
      if (now instanceof SequenceDescriptor sequence
          && before.find(sequence.ownerTable()) instanceof TableDescriptor table) {
        // Whoever has added a column, its sequence is the table's owner's.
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

  /// The statements about roles, databases and tablespaces have rules of their own.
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
      // A sequence that belongs to a table is a part of it.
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

  /// Returns the schema that an object is in; 0 for none.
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
    // It would be the first role's, and a function could run with all rights.
    if (authority.role() == null) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "the session's role has been dropped");
    }
    // A schema that the same statement has made is its user's.
    int place = made instanceof SchemaDescriptor schema ? schema.database() : place(made);
    if (!others.contains(place)) {
      authority.require(Privilege.CREATE, place);
    }
  }

  /// Requires what it takes to refer to the relations of others.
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
      // Privileges on the relations themselves are checked whenever it is read.
      relation.uses().stream()
          .filter(used -> !known.contains(used) && !made.contains(used))
          .forEach(authority::requireSchemaOf);
    }
  }
}
