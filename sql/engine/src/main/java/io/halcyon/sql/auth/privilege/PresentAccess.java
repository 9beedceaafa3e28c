package io.halcyon.sql.auth.privilege;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a user who reads the past may do today. Such a read needs the privileges of both times,
/// because a snapshot can stay readable for days after a revocation. Immutable.
///
/// @param user the user's privileges in the present catalog
record PresentAccess(CatalogSnapshot past, CatalogSnapshot present, PrivilegeChecker user) {
  /// Returns whether the user still has a privilege on an object of the past. If that has been
  /// dropped or redefined, no grant shows who may use it, so only its owner and the predefined
  /// roles may. The same holds for one that would decide by old rows what the user sees.
  ///
  /// @param granted tests the privilege on the present object
  boolean allows(Privilege privilege, int object, Predicate<PrivilegeChecker> granted) {
    Descriptor then = past.find(object);
    if (then == null) {
      return granted.test(user);
    }
    if (isTemporary(object)) {
      return true;
    }
    if (!hasChanged(then) && !guardsRows(then)) {
      return granted.test(user);
    }
    return owns(object) || user.hasAnyRole(role -> PredefinedRole.implies(role, privilege, then));
  }

  boolean owns(int object) {
    return isTemporary(object)
        || (present.find(object) == null
            ? user.hasPrivilegesOf(past.owner(object))
            : user.owns(object));
  }

  private boolean isTemporary(int object) {
    return object == SchemaDescriptor.TEMPORARY.id() || past.temporarySchemaOf(object) != null;
  }

  /// Returns whether an object shows a part of its owner's rows, which other rows may select, or
  /// runs an outdated function as its owner.
  private boolean guardsRows(Descriptor object) {
    return switch (object) {
      case ViewDescriptor view ->
          !view.has(ViewDescriptor.INVOKER)
              && (view.has(ViewDescriptor.BARRIER)
                  || (combinesRows(view) && !view.uses().stream().allMatch(this::readsAllOf)));
      case FunctionDescriptor function ->
          function.definer()
              && (past.routines().of(function.id()).reach() != FunctionDescriptor.Reach.NONE
                  || Lists.any(past.routines().calledBy(function), this::hasChanged));
      default -> false;
    };
  }

  /// Returns whether a view reads more than once, as a join, a subquery or a function does.
  private boolean combinesRows(ViewDescriptor view) {
    List<TableRef> read = new ArrayList<>();
    var _ =
        Printer.print(
            Parser.stored(view.query()),
            new Spelling() {
              @Override
              public TableRef.@Nullable Alias alias(
                  TableRef item, TableRef.@Nullable Alias written) {
                if (item instanceof TableRef.Relation) {
                  read.add(item);
                }
                return written;
              }
            });
    return read.size() > 1
        || Lists.any(
            past.routines().calledIn(view),
            function -> past.routines().of(function.id()).reach() != FunctionDescriptor.Reach.NONE);
  }

  /// Returns whether the user may read every row of a relation without the help of a view.
  private boolean readsAllOf(int relation) {
    return !(present.find(relation) instanceof TableDescriptor table
            && user.isSubjectToPoliciesOf(table))
        && allows(Privilege.SELECT, relation, now -> now.hasPrivilege(Privilege.SELECT, relation));
  }

  private boolean hasChanged(Descriptor then) {
    Descriptor now = present.find(then.id());
    return now == null || isRedefined(then, now);
  }

  /// The old definition of a view or function may reveal what the new one hides.
  private static boolean isRedefined(Descriptor then, Descriptor now) {
    if (then instanceof ViewDescriptor old && now instanceof ViewDescriptor view) {
      return !old.query().equals(view.query()) || !old.options().equals(view.options());
    }
    return then instanceof FunctionDescriptor old
        && now instanceof FunctionDescriptor function
        && (!old.body().equals(function.body())
            || old.definer() != function.definer()
            || !old.settings().equals(function.settings()));
  }

  /// Returns whether today's policies of a table may hide a row that those of the past show. They
  /// cannot be applied instead, because they may use columns and functions that did not exist.
  ///
  /// @param before the user's privileges in the past
  boolean hidesMore(TableDescriptor table, PrivilegeChecker before) {
    if (!(present.find(table.id()) instanceof TableDescriptor now)
        || !user.isSubjectToPoliciesOf(now)) {
      return false;
    }
    return !before.isSubjectToPoliciesOf(table)
        || !filters(now, user, true).containsAll(filters(table, before, true))
        || !filters(table, before, false).containsAll(filters(now, user, false));
  }

  /// Returns the predicates of the permissive or of the restrictive policies for a user's queries.
  private static List<Policy.@Nullable Condition> filters(
      TableDescriptor table, PrivilegeChecker reader, boolean permissive) {
    return Lists.filter(
            table.security().policies(),
            each ->
                each.permissive() == permissive
                    && (each.command() == Command.ALL || each.command() == Command.SELECT)
                    && reader.hasAnyRole(each.roles()))
        .stream()
        .<Policy.@Nullable Condition>map(Policy::using)
        .toList();
  }
}
