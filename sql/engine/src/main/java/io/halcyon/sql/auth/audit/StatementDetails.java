package io.halcyon.sql.auth.audit;

import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.lexer.QuotedName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The fields that say what a statement changes, for readers who do not parse its text. Stateless.
final class StatementDetails {
  private StatementDetails() {}

  static AuditEvent addedTo(AuditEvent event, Statement statement, Commands commands) {
    return switch (statement) {
      case RoleStatement.GrantPrivileges grant ->
          grantees(privileges(event, grant.privileges()), grant.grantees(), commands);
      case RoleStatement.GrantKeys grant ->
          grantees(privileges(event, grant.privileges()), grant.grantees(), commands);
      case RoleStatement.GrantDestinations grant ->
          grantees(privileges(event, grant.privileges()), grant.grantees(), commands);
      case RoleStatement.GrantRole grant -> grantees(event, grant.grantees(), commands);
      case RoleStatement.AlterDefaultPrivileges alter -> addedTo(event, alter.action(), commands);
      case RoleStatement.AlterSettings alter -> addedTo(event, alter.setting(), commands);
      case SessionStatement.AlterSystem alter -> setting(event, alter.name(), alter.values());
      case SessionStatement.Set set -> setting(event, set.name(), set.values());
      case SessionStatement.Reset reset -> setting(event, reset.name(), List.of());
      default -> event;
    };
  }

  private static AuditEvent privileges(AuditEvent event, List<RoleStatement.Privilege> privileges) {
    List<String> names =
        privileges.stream().map(each -> each.name().toUpperCase(Locale.ROOT)).distinct().toList();
    return event.with("privileges", names.isEmpty() ? "ALL" : joined(names));
  }

  private static AuditEvent grantees(AuditEvent event, List<RoleSpec> roles, Commands commands) {
    return event.with("grantees", AuditText.bounded(commands.roles(roles)));
  }

  private static AuditEvent setting(
      AuditEvent event, @Nullable String name, List<Option.Value> values) {
    String value = name == null || values.isEmpty() ? "" : AuditText.ofSetting(name, values);
    return event
        .with("setting", name == null ? "ALL" : AuditText.bounded(name.toLowerCase(Locale.ROOT)))
        .with("value", AuditText.bounded(value));
  }

  /// Returns the names of the objects that differ between two versions of the catalog.
  static List<String> changedObjects(CatalogSnapshot before, CatalogSnapshot after) {
    Set<String> names = new LinkedHashSet<>();
    for (DescriptorDiff change : DescriptorDiff.between(before, after)) {
      if (change.oldDescriptor() instanceof RoleDescriptor old
          && change.newDescriptor() instanceof RoleDescriptor now) {
        // A role stores its ownership and privileges, which users see as parts of their objects.
        old.objectsDifferingIn(now).stream()
            .flatMap(id -> Stream.ofNullable(after.find(id)))
            .forEach(object -> names.add(name(object, after)));
        if (old.withoutObjects().equals(now.withoutObjects())) {
          continue;
        }
      }
      names.add(name(change.latest(), change.newDescriptor() == null ? before : after));
    }
    return List.copyOf(names);
  }

  private static String name(Descriptor object, CatalogSnapshot catalog) {
    return switch (object) {
      case Relation relation -> qualified(catalog.schemaName(relation.schema()), object);
      case FunctionDescriptor function -> qualified(catalog.schemaName(function.schema()), object);
      default -> QuotedName.of(object.name());
    };
  }

  private static String qualified(String schema, Descriptor object) {
    return QuotedName.joined(List.of(schema, object.name()));
  }

  static String joined(Iterable<String> names) {
    return AuditText.bounded(String.join(", ", names));
  }
}
