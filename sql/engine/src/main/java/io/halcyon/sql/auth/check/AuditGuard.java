package io.halcyon.sql.auth.check;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Attribute;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.AuditSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Refuses the catalog changes after which reads and writes would go unrecorded against a
/// superuser's will (docs/reference/audit-records.md#who-can-change-it). Stateless.
public final class AuditGuard {
  private static final List<Privilege> AUDITED =
      List.of(Privilege.SELECT, Privilege.INSERT, Privilege.UPDATE, Privilege.DELETE);

  private AuditGuard() {}

  /// Checks the change of one statement.
  ///
  /// @throws SqlError 42501 if it takes something from an audit role, and the user is no superuser
  public static void check(CatalogSnapshot before, CatalogSnapshot after, SessionContext session) {
    List<DescriptorDiff> changes = DescriptorDiff.between(before.whole(), after.whole());
    List<DescriptorDiff> losses =
        changes.stream().filter(change -> isLoss(change, after.whole())).toList();
    if (!losses.isEmpty() && !PrivilegeChecker.of(before, session).isSuperuser()) {
      auditRoles(before.whole(), session)
          .forEach(role -> requireUnaffected(role, before.whole(), losses));
    }
  }

  private static Stream<Map<String, String>> storedSettings(Descriptor holder) {
    Stream<Map<String, String>> stored =
        switch (holder) {
          case RoleDescriptor role -> Stream.of(role.settings());
          case DatabaseDescriptor database -> database.settings().values().stream();
          case FunctionDescriptor function -> Stream.of(function.settings());
          default -> Stream.empty();
        };
    return stored.map(AuditSettings::fromStored);
  }

  /// Returns the roles that `pgaudit.role` names, for this session or for any role or database.
  private static Stream<RoleDescriptor> auditRoles(
      CatalogSnapshot catalog, SessionContext session) {
    Stream<String> stored =
        Stream.<Descriptor>concat(catalog.roles().stream(), catalog.databases().stream())
            .flatMap(AuditGuard::storedSettings)
            .flatMap(settings -> Stream.ofNullable(settings.get(AuditSettings.ROLE)));
    return Stream.concat(
            Stream.ofNullable(session.services().settings().find(AuditSettings.ROLE)), stored)
        .distinct()
        .flatMap(name -> Stream.ofNullable(catalog.role(name)));
  }

  private static void requireUnaffected(
      RoleDescriptor auditRole, CatalogSnapshot before, List<DescriptorDiff> losses) {
    for (RoleDescriptor role : PrivilegeChecker.inheritedBy(before, auditRole)) {
      if (role.id() != RoleDescriptor.PUBLIC.id()
          && Lists.any(losses, loss -> loss.latest().id() == role.id())) {
        throw new SqlError(
                SqlState.INSUFFICIENT_PRIVILEGE,
                "permission denied to change what audit role \"%s\" selects"
                    .formatted(auditRole.name()))
            .withHint("Ask a superuser.");
      }
    }
  }

  /// Returns whether a role is dropped, or loses a membership or a privilege on a remaining
  /// relation.
  private static boolean isLoss(DescriptorDiff change, CatalogSnapshot after) {
    if (!(change.oldDescriptor() instanceof RoleDescriptor old)) {
      return false;
    }
    return !(change.newDescriptor() instanceof RoleDescriptor now)
        || (now.is(Attribute.NO_INHERIT) && !old.is(Attribute.NO_INHERIT))
        || !now.memberOf().containsAll(old.memberOf())
        || Lists.any(old.objectsDifferingIn(now), id -> losesPrivilege(old, now, after.find(id)));
  }

  private static boolean losesPrivilege(
      RoleDescriptor old, RoleDescriptor now, @Nullable Descriptor object) {
    if (!(object instanceof Relation)) {
      return false;
    }
    int id = object.id();
    for (Privilege privilege : AUDITED) {
      if (now.has(privilege, id)) {
        continue;
      }
      if (old.has(privilege, id)) {
        return true;
      }
      for (AclEntry entry : old.entriesOn(id)) {
        if (entry.privilege() == privilege
            && hasColumn(object, entry.column())
            && !Lists.any(now.entriesOn(id), kept -> kept.covers(privilege, entry.column()))) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean hasColumn(Descriptor relation, int column) {
    return !(relation instanceof TableDescriptor table)
        || Lists.any(table.columns(), each -> each.id() == column);
  }
}
