package io.halcyon.sql.engine.sequence;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor.Generated;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Checks the privileges for a call of `nextval`, `currval` or `lastval`. A user who may insert
/// into a table needs none on its sequences for the calls in defaults, and in the functions of
/// other roles, which defaults and triggers may run.
///
/// @param privileges null if none are checked
/// @param inDefault whether the call is part of a column's default
/// @param modifies tests whether the current statement modifies a table
/// @param function the id of the function that makes the call; 0 for none
public record SequenceCaller(
    @Nullable PrivilegeChecker privileges, boolean inDefault, IntPredicate modifies, int function) {
  void requireAdvance(SequenceDescriptor sequence, CatalogSnapshot catalog) {
    // An identity column needs only the privilege to write the column, which may be that of a
    // view's owner.
    if (privileges != null
        && !(inDefault
            && isOfIdentity(sequence, catalog)
            && modifies.test(sequence.ownerTable()))) {
      requireUsage(sequence, privileges, Privilege.UPDATE);
    }
  }

  void requireRead(SequenceDescriptor sequence) {
    if (privileges != null) {
      requireUsage(sequence, privileges, Privilege.SELECT);
    }
  }

  /// @param instead a privilege that suffices in place of `USAGE`
  private void requireUsage(SequenceDescriptor sequence, PrivilegeChecker user, Privilege instead) {
    if (!user.hasPrivilege(instead, sequence.id()) && !servesInsert(sequence.ownerTable(), user)) {
      user.require(Privilege.USAGE, sequence.id());
    }
  }

  private boolean servesInsert(int table, PrivilegeChecker user) {
    return table != 0
        && (inDefault || (function > 0 && !user.owns(function)))
        && user.hasAnyColumnPrivilege(Privilege.INSERT, table);
  }

  private static boolean isOfIdentity(SequenceDescriptor sequence, CatalogSnapshot catalog) {
    if (!(catalog.find(sequence.ownerTable()) instanceof TableDescriptor table)) {
      return false;
    }
    Generated generated = table.columnById(sequence.ownerColumn()).generated();
    return generated == Generated.IDENTITY_ALWAYS || generated == Generated.IDENTITY_BY_DEFAULT;
  }
}
