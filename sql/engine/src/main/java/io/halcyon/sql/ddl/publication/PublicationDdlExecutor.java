package io.halcyon.sql.ddl.publication;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.ObjectStatement.AlterPublication.Action;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.auth.role.Owners;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.Publications;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.SystemTables;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes DDL on publications.
public record PublicationDdlExecutor(CatalogEditor editor) {
  private static final String ALTERED = "ALTER PUBLICATION";

  public String create(ObjectStatement.CreatePublication create) {
    int database = editor.snapshot().database().id();
    editor.privilegeChecker().require(Privilege.CREATE, database);
    if (create.allTables()) {
      requireSuperuser("create FOR ALL TABLES publication");
    }
    requireNameUnused(create.name());
    PublicationDescriptor publication =
        PublicationOptions.apply(
            create.options(),
            new PublicationDescriptor(
                editor.newId(),
                database,
                create.name(),
                create.allTables(),
                EnumSet.allOf(PublicationDescriptor.Operation.class),
                false,
                List.of(),
                null));
    List<SchemaDescriptor> schemas = schemas(create.objects());
    if (!schemas.isEmpty()) {
      requireSuperuser("create FOR TABLES IN SCHEMA publication");
    }
    publication = withSchemas(publication, Action.ADD, schemas);
    editor.put(publication);
    new PublicationMembers(editor, publication).add(tables(create.objects()));
    return "CREATE PUBLICATION";
  }

  public String alter(ObjectStatement.AlterPublication alter) {
    PublicationDescriptor old = owned(alter.name());
    if (alter.objects().isEmpty()) {
      PublicationDescriptor changed = PublicationOptions.apply(alter.options(), old);
      new PublicationMembers(editor, changed).requireRootsUnrestricted();
      editor.put(changed);
      return ALTERED;
    }
    List<SchemaDescriptor> schemas = schemas(alter.objects());
    if (!schemas.isEmpty() && alter.action() != Action.DROP) {
      requireSuperuser("add or set schemas");
    }
    if (old.allTables()) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "publication \"%s\" is defined as FOR ALL TABLES".formatted(old.name()))
          .withDetail(
              "%s cannot be added to or dropped from FOR ALL TABLES publications."
                  .formatted(schemas.isEmpty() ? "Tables" : "Schemas"));
    }
    PublicationDescriptor changed = withSchemas(old, alter.action(), schemas);
    PublicationMembers members = new PublicationMembers(editor, changed);
    switch (alter.action()) {
      case ADD -> members.add(tables(alter.objects()));
      case SET -> members.set(tables(alter.objects()));
      case DROP -> members.drop(tables(alter.objects()));
    }
    if (!changed.equals(old)) {
      members.requireNoColumnListsBesideSchemas();
      editor.put(changed);
    }
    return ALTERED;
  }

  private static List<ObjectStatement.PublishedRelation> tables(
      List<ObjectStatement.Published> objects) {
    return objects.stream()
        .filter(ObjectStatement.PublishedRelation.class::isInstance)
        .map(ObjectStatement.PublishedRelation.class::cast)
        .toList();
  }

  private List<SchemaDescriptor> schemas(List<ObjectStatement.Published> objects) {
    return objects.stream()
        .filter(ObjectStatement.PublishedSchema.class::isInstance)
        .map(each -> schema(((ObjectStatement.PublishedSchema) each).name()))
        .distinct()
        .toList();
  }

  /// @param name null for the current schema
  private SchemaDescriptor schema(@Nullable String name) {
    if (name == null) {
      return editor.view().searchPath().stream()
          .flatMap(each -> Stream.ofNullable(editor.snapshot().schema(each)))
          .filter(each -> !SchemaDescriptor.isTemporary(each))
          .findFirst()
          .orElseThrow(() ->
              new SqlError(
                  SqlState.INVALID_SCHEMA_NAME, "no schema has been selected for CURRENT_SCHEMA"));
    }
    SchemaDescriptor found = editor.snapshot().schema(name);
    if (SystemTables.byName().containsKey(name) || SchemaDescriptor.isTemporary(found)) {
      throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE,
              "cannot add schema \"%s\" to publication".formatted(name))
          .withDetail(
              found == null
                  ? "This operation is not supported for system schemas."
                  : "Temporary schemas cannot be replicated.");
    }
    if (found == null) {
      throw DdlErrors.noSchema(name);
    }
    return found;
  }

  private PublicationDescriptor withSchemas(
      PublicationDescriptor old, Action action, List<SchemaDescriptor> named) {
    List<PublicationDescriptor.Schema> entries = new ArrayList<>(old.schemas());
    for (SchemaDescriptor schema : named) {
      boolean listed = old.hasSchema(schema.id());
      if (listed && action == Action.ADD) {
        throw new SqlError(
            SqlState.DUPLICATE_OBJECT,
            "schema \"%s\" is already member of publication \"%s\""
                .formatted(schema.name(), old.name()));
      }
      if (!listed && action == Action.DROP) {
        throw new SqlError(
            SqlState.UNDEFINED_OBJECT,
            "tables from schema \"%s\" are not part of the publication".formatted(schema.name()));
      }
      if (!listed) {
        entries.add(new PublicationDescriptor.Schema(editor.newId(), schema.id()));
      }
    }
    List<Integer> ids = Lists.map(named, SchemaDescriptor::id);
    entries.removeIf(entry -> action == (ids.contains(entry.schema()) ? Action.DROP : Action.SET));
    return old.withSchemas(entries);
  }

  public String drop(ObjectStatement.Drop drop) {
    for (String name :
        drop.objects().stream().map(PublicationDdlExecutor::name).distinct().toList()) {
      PublicationDescriptor found = editor.snapshot().publications().named(name);
      if (found == null) {
        editor.skipOrThrow(drop.ifExists(), Publications.missing(name));
      } else {
        editor.cascadeEffects().run(user -> user.requireOwner(found.id()), () -> remove(found));
      }
    }
    return "DROP PUBLICATION";
  }

  /// Removes a publication, and its entries in the tables that it lists.
  public void remove(PublicationDescriptor publication) {
    new PublicationMembers(editor, publication).removeAll();
    editor.transaction().edit().remove(publication.id());
  }

  /// Removes a schema that is being dropped from all publications.
  public void removeSchema(SchemaDescriptor schema) {
    for (PublicationDescriptor each : editor.snapshot().publications().all()) {
      if (each.hasSchema(schema.id())) {
        editor.put(withSchemas(each, Action.DROP, List.of(schema)));
      }
    }
  }

  public String rename(ObjectStatement.Rename rename) {
    PublicationDescriptor publication = owned(name(rename.object()));
    editor.privilegeChecker().require(Privilege.CREATE, publication.database());
    requireNameUnused(rename.newName());
    editor.put(publication.named(rename.newName()));
    return ALTERED;
  }

  public String comment(ObjectStatement.Comment comment) {
    editor.put(owned(name(comment.target())).commented(comment.text()));
    return "COMMENT";
  }

  /// Unless the user is a superuser, the new owner must be able to create such a publication.
  public String changeOwner(ObjectStatement.SetOwner set) {
    PublicationDescriptor publication = owned(name(set.object()));
    RoleDescriptor owner =
        Owners.requireMembership(editor.snapshot(), editor.session(), set.owner());
    if (!editor.privilegeChecker().isSuperuser()
        && owner.id() != editor.snapshot().owner(publication.id()).id()) {
      PrivilegeChecker next = editor.privilegeChecker().of(owner);
      next.require(Privilege.CREATE, publication.database());
      if (!next.isSuperuser() && (publication.allTables() || !publication.schemas().isEmpty())) {
        throw new SqlError(
                SqlState.INSUFFICIENT_PRIVILEGE,
                "permission denied to change owner of publication \"%s\""
                    .formatted(publication.name()))
            .withHint(
                "The owner of a FOR %s publication must be a superuser."
                    .formatted(publication.allTables() ? "ALL TABLES" : "TABLES IN SCHEMA"));
      }
    }
    Owners.transfer(editor.transaction().edit(), Set.of(publication.id()), owner);
    return ALTERED;
  }

  private static String name(ObjectRef object) {
    return ((ObjectRef.Named) object).name().last();
  }

  private PublicationDescriptor owned(String name) {
    PublicationDescriptor found = editor.snapshot().publications().require(name);
    editor.privilegeChecker().requireOwner(found.id());
    return found;
  }

  private void requireNameUnused(String name) {
    if (editor.snapshot().publications().named(name) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT, "publication \"%s\" already exists".formatted(name));
    }
  }

  private void requireSuperuser(String action) {
    if (!editor.privilegeChecker().isSuperuser()) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "must be superuser to " + action);
    }
  }
}
