package io.halcyon.sql.ddl.storage;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.auth.role.Owners;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.PlacementOptions;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.Tablespaces;
import io.halcyon.sql.catalog.store.TablespaceRules;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.error.SqlError;
import java.util.Objects;
import java.util.Set;

/// Executes DDL on tablespaces.
public record TablespaceDdlExecutor(CatalogEditor editor) {
  /// @param autocommit whether the statement runs outside an explicit transaction
  public String create(ObjectStatement.CreateTablespace create, boolean autocommit) {
    DdlErrors.requireAutocommit("CREATE TABLESPACE", autocommit);
    String name = create.name();
    if (!editor.privilegeChecker().isSuperuser()) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "permission denied to create tablespace \"%s\"".formatted(name))
          .withHint("Only superusers create tablespaces.");
    }
    if (name.startsWith("pg_")) {
      throw new SqlError(
              SqlState.RESERVED_NAME, "unacceptable tablespace name \"%s\"".formatted(name))
          .withDetail("The prefix \"pg_\" is reserved.");
    }
    if (!create.location().isEmpty()) {
      throw SqlError.unsupported("a tablespace in a directory", create.at())
          .withHint("Choose its nodes instead: WITH (labels = 'region=eu').");
    }
    if (tablespaces().named(name) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT, "tablespace \"%s\" already exists".formatted(name));
    }
    RoleDescriptor owner =
        Owners.requireMembership(
            editor.snapshot(),
            editor.session(),
            Objects.requireNonNullElse(
                create.owner(), new RoleSpec(create.at(), RoleSpec.Kind.CURRENT_USER, "")));
    PlacementOptions options =
        TablespaceOptions.apply(PlacementOptions.NONE, create.options(), false);
    TablespaceDescriptor created =
        new TablespaceRules(editor.storage()).create(editor.newId(), name, options);
    TablespaceRules.requireReserved(editor.transaction().storage(), created);
    editor.put(created);
    Owners.transfer(editor.transaction().edit(), Set.of(created.id()), owner);
    return "CREATE TABLESPACE";
  }

  /// Executes `ALTER TABLESPACE`. The new placement rule is published after the commit, so a failed
  /// statement moves no data.
  public String alter(ObjectStatement.AlterTablespace alter) {
    TablespaceDescriptor old = owned(alter.name());
    PlacementOptions options =
        TablespaceOptions.apply(old.options(), alter.options(), alter.reset());
    if (!options.labels().equals(old.options().labels())
        && !editor.privilegeChecker().isSuperuser()) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "must be superuser to change the labels of a tablespace");
    }
    editor.storage().placement().check(options);
    editor.storage().placement().checkRoomFor(old.group(), options);
    editor.put(old.with(options));
    return "ALTER TABLESPACE";
  }

  public String comment(ObjectStatement.Comment comment) {
    editor.put(owned(comment.target()).commented(comment.text()));
    return "COMMENT";
  }

  public String drop(ObjectStatement.Drop drop) {
    for (ObjectRef object : drop.objects()) {
      String name = ((ObjectRef.Named) object).name().last();
      if (tablespaces().named(name) == null && !name.equals(TablespaceDescriptor.DEFAULT_NAME)) {
        editor.skipOrThrow(drop.ifExists(), TablespaceDescriptor.missing(name));
        continue;
      }
      TablespaceDescriptor tablespace = owned(name);
      requireEmpty(tablespace);
      TablespaceRules.release(editor.transaction().storage(), tablespace);
      editor.transaction().edit().remove(tablespace.id());
    }
    return "DROP TABLESPACE";
  }

  private void requireEmpty(TablespaceDescriptor tablespace) {
    for (DatabaseDescriptor database : editor.snapshot().databases()) {
      if (database.tablespace() == tablespace.id()
          || !editor
              .snapshot()
              .in(database.id())
              .tablespaces()
              .tablesIn(tablespace.group())
              .isEmpty()) {
        throw new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "tablespace \"%s\" is not empty".formatted(tablespace.name()))
            .withDetail("Database \"%s\" uses it.".formatted(database.name()));
      }
    }
  }

  public TablespaceDescriptor owned(ObjectRef object) {
    return owned(((ObjectRef.Named) object).name().last());
  }

  private TablespaceDescriptor owned(String name) {
    TablespaceDescriptor found = tablespaces().require(name);
    editor.privilegeChecker().requireOwner(found.id());
    return found;
  }

  private Tablespaces tablespaces() {
    return editor.snapshot().tablespaces();
  }
}
