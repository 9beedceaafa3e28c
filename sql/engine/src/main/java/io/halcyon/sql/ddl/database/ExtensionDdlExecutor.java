package io.halcyon.sql.ddl.database;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.ddl.drop.ExtensionUsers;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.pgcatalog.deparse.InstalledExtensions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Executes DDL on extensions, with which migrations and dumps often begin. Extensions are built
/// in, so no code is installed or removed (see {@link Extension}), except for {@link
/// CronExtension}. A schema only records the extensions created in it, so that dumps include them.
public record ExtensionDdlExecutor(CatalogEditor editor) {
  public String create(ObjectStatement.CreateExtension create) {
    Extension extension = Extension.named(create.name()).orElseThrow(() -> missing(create.name()));
    String place = null;
    for (Option option : create.options()) {
      String value =
          switch (option.value()) {
            case Option.Word(String word) -> word;
            case Option.Text(String text) -> text;
            case null, default -> "";
          };
      if (option.name().equals("schema") && !editor.view().hasSchema(value)) {
        throw new SqlError(
            SqlState.INVALID_SCHEMA_NAME, "schema \"%s\" does not exist".formatted(value));
      }
      place = option.name().equals("schema") ? value : place;
      if (option.name().equals("version") && !value.equals(extension.version())) {
        throw new SqlError(
                SqlState.INVALID_PARAMETER_VALUE,
                "extension \"%s\" has no version \"%s\"".formatted(create.name(), value))
            .withHint("Version %s is built in.".formatted(extension.version()));
      }
    }
    if (extension == Extension.PGAUDIT) {
      requireAuditing();
    }
    SchemaDescriptor into = place == null ? firstOnPath() : editor.snapshot().schema(place);
    if (extension == Extension.PG_CRON) {
      CronExtension.record(editor);
    } else if (into != null && mayRecord(extension, into)) {
      List<String> all = new ArrayList<>(into.extensions());
      if (extension == Extension.EARTHDISTANCE && mayRecord(Extension.CUBE, into)) {
        all.add(Extension.CUBE.sqlName());
      }
      all.add(extension.sqlName());
      editor.transaction().edit().put(into.withExtensions(all));
    } else if (extension == Extension.INTARRAY
        && InstalledExtensions.recordedSchema(extension, editor.snapshot()) == null) {
      // Its operators apply only where it is recorded.
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to create extension \"intarray\"")
          .withHint("Name a schema in which you may create objects.");
    } else {
      notice(extension, "skipping");
    }
    return "CREATE EXTENSION";
  }

  private void requireAuditing() {
    if (!PrivilegeChecker.of(editor.snapshot(), editor.session()).isSuperuser()) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to create extension \"pgaudit\"")
          .withHint("Must be superuser to create this extension.");
    }
  }

  private @Nullable SchemaDescriptor firstOnPath() {
    for (String name : editor.view().searchPath()) {
      SchemaDescriptor found = editor.snapshot().schema(name);
      if (found != null && !SchemaDescriptor.isTemporary(found)) {
        return found;
      }
    }
    return null;
  }

  private boolean mayRecord(Extension extension, SchemaDescriptor into) {
    return extension != Extension.PLPGSQL
        && !SchemaDescriptor.isTemporary(into)
        && InstalledExtensions.recordedSchema(extension, editor.snapshot()) == null
        && PrivilegeChecker.of(editor.snapshot(), editor.session())
            .hasPrivilege(Privilege.CREATE, into.id());
  }

  private void removeRecord(Extension extension) {
    SchemaDescriptor place = InstalledExtensions.recordedSchema(extension, editor.snapshot());
    if (place != null
        && PrivilegeChecker.of(editor.snapshot(), editor.session()).owns(place.id())) {
      List<String> others =
          Lists.filter(place.extensions(), name -> !name.equals(extension.sqlName()));
      editor.transaction().edit().put(place.withExtensions(others));
    } else {
      notice(extension, "and stays");
    }
  }

  private static SqlError missing(String name) {
    return new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED, "extension \"%s\" is not available".formatted(name))
        .withHint(
            Arrays.stream(Extension.values())
                .map(Extension::sqlName)
                .collect(Collectors.joining(", ", "These are built in: ", ".")));
  }

  public String drop(ObjectStatement.Drop drop) {
    Set<Extension> named = EnumSet.noneOf(Extension.class);
    for (ObjectRef object : drop.objects()) {
      Extension.named(name(object))
          .ifPresentOrElse(named::add, () -> editor.skipOrThrow(drop.ifExists(), unknown(object)));
    }
    if (named.remove(Extension.PG_CRON)) {
      CronExtension.drop(editor, drop);
    }
    for (Extension extension : ExtensionUsers.release(editor, named, drop.cascade())) {
      removeRecord(extension);
    }
    return "DROP EXTENSION";
  }

  public String comment(ObjectStatement.Comment comment) {
    ObjectRef target = comment.target();
    notice(
        Extension.named(name(target)).orElseThrow(() -> unknown(target)), "and keeps its comment");
    return "COMMENT";
  }

  private static String name(ObjectRef object) {
    return ((ObjectRef.Named) object).name().last();
  }

  private static SqlError unknown(ObjectRef object) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT, "extension \"%s\" does not exist".formatted(name(object)));
  }

  private void notice(Extension extension, String consequence) {
    editor.notice("extension \"%s\" is built in, %s".formatted(extension.sqlName(), consequence));
  }
}
