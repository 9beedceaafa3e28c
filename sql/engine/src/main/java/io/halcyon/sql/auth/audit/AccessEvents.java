package io.halcyon.sql.auth.audit;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.auth.check.RelationAccess;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.settings.AuditSettings;
import io.halcyon.sql.settings.AuditSettings.LogClass;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects the reads and writes of one statement or feed, and selects those that `pgaudit.log` and
/// `pgaudit.role` ask for. Not thread-safe.
public final class AccessEvents {
  private static final String SYSTEM_SCHEMA = "pg_catalog";

  private final AuditSettings settings;
  private final CatalogSnapshot catalog;
  private final Map<Integer, Use> uses = new LinkedHashMap<>();

  /// What is done with one relation.
  private static final class Use {
    final String name;
    final boolean system;
    boolean read;
    boolean written;
    boolean granted;

    Use(String schema, String relation) {
      this.name = QuotedName.joined(List.of(schema, relation));
      this.system = schema.equals(SYSTEM_SCHEMA);
    }
  }

  public AccessEvents(AuditSettings settings, CatalogSnapshot catalog) {
    this.settings = settings;
    this.catalog = catalog;
  }

  void add(RelationAccess access) {
    var relation = access.relation();
    add(
        (int) relation.id(),
        relation.schema(),
        relation.name(),
        access.privilege(),
        settings.role().isEmpty() ? Set.of() : access.columns(catalog));
  }

  /// @param columns their `attnum`s; empty for all
  public void add(TableDescriptor table, Privilege privilege, Collection<Integer> columns) {
    add(table.id(), catalog.schemaName(table.schema()), table.name(), privilege, columns);
  }

  private void add(
      int id, String schema, String name, Privilege privilege, Collection<Integer> columns) {
    Use use = uses.computeIfAbsent(id, _ -> new Use(schema, name));
    use.read |= privilege == Privilege.SELECT;
    use.written |= privilege != Privilege.SELECT;
    // A read of the past must not escape a grant by going back before it.
    use.granted |=
        isGranted(catalog, privilege, id, columns)
            || isGranted(catalog.present(), privilege, id, columns);
  }

  /// Grants to `PUBLIC` do not count, nor does being a superuser.
  private boolean isGranted(
      @Nullable CatalogSnapshot version, Privilege privilege, int id, Collection<Integer> columns) {
    RoleDescriptor role =
        version == null || settings.role().isEmpty() ? null : version.role(settings.role());
    if (version == null || role == null) {
      return false;
    }
    return Lists.any(
        PrivilegeChecker.inheritedBy(version, role),
        each -> {
          RoleDescriptor grantee = version.grantee(each, id);
          return each.id() != RoleDescriptor.PUBLIC.id()
              && (grantee.has(privilege, id)
                  || Lists.any(grantee.entriesOn(id), entry -> covers(entry, privilege, columns)));
        });
  }

  private static boolean covers(AclEntry entry, Privilege privilege, Collection<Integer> columns) {
    return columns.isEmpty()
        ? entry.privilege() == privilege
        : Lists.any(columns, column -> entry.covers(privilege, column));
  }

  boolean isEmpty() {
    return uses.isEmpty();
  }

  /// Returns the events to record.
  ///
  /// @param returnsRows whether the user sees rows, so that reading a target counts as a read
  public List<AuditEvent> events(String action, boolean returnsRows) {
    List<AuditEvent> events = new ArrayList<>();
    List<Use> all = List.copyOf(uses.values());
    for (Use use : all) {
      if (use.granted) {
        events.add(
            event(
                use.written ? AuditClass.WRITE : AuditClass.READ, action, List.of(use), "object"));
      }
    }
    List<List<Use>> groups =
        settings.eachRelation() && !all.isEmpty() ? Lists.map(all, List::of) : List.of(all);
    for (List<Use> group : groups) {
      AuditClass requested = requestedClass(group, returnsRows);
      if (requested != null) {
        events.add(event(requested, action, group, "session"));
      }
    }
    return events;
  }

  private @Nullable AuditClass requestedClass(List<Use> group, boolean returnsRows) {
    if (!settings.catalog() && !group.isEmpty() && !Lists.any(group, use -> !use.system)) {
      return null;
    }
    if (settings.classes().contains(LogClass.WRITE) && Lists.any(group, use -> use.written)) {
      return AuditClass.WRITE;
    }
    boolean reads =
        group.isEmpty() || Lists.any(group, use -> use.read && (returnsRows || !use.written));
    return reads && settings.classes().contains(LogClass.READ) ? AuditClass.READ : null;
  }

  private static AuditEvent event(AuditClass kind, String action, List<Use> group, String type) {
    return AuditEvent.of(kind, action, String.join(", ", Lists.map(group, use -> use.name)))
        .with("type", type);
  }
}
