package io.halcyon.sql.ddl.alter;

import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.auth.role.Owners;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.ddl.database.DatabaseDdlExecutor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.publication.PublicationDdlExecutor;
import io.halcyon.sql.ddl.routine.CustomObjectEditor;
import io.halcyon.sql.ddl.routine.FunctionEditor;
import io.halcyon.sql.ddl.storage.TablespaceDdlExecutor;
import io.halcyon.sql.ddl.subscription.SubscriptionDdlExecutor;
import io.halcyon.sql.ddl.type.CollationDdlExecutor;
import io.halcyon.sql.ddl.type.TypeEditor;
import io.halcyon.sql.error.SqlError;
import java.util.Locale;

/// Executes `ALTER … OWNER TO`.
public final class OwnerChanger {
  private final CatalogEditor editor;

  public OwnerChanger(CatalogEditor editor) {
    this.editor = editor;
  }

  public String alter(ObjectStatement.SetOwner set) {
    ObjectKind kind = set.object().kind();
    if (kind == ObjectKind.DATABASE) {
      return new DatabaseDdlExecutor(editor).changeOwner(set);
    }
    if (kind == ObjectKind.SUBSCRIPTION) {
      return new SubscriptionDdlExecutor(editor).changeOwner(set);
    }
    if (kind == ObjectKind.PUBLICATION) {
      return new PublicationDdlExecutor(editor).changeOwner(set);
    }
    switch (set.object()) {
      case ObjectRef.Named(_, ObjectKind named, QualifiedName name)
          when named == ObjectKind.SCHEMA -> {
        SchemaDescriptor found = editor.snapshot().schema(name.last());
        if (found == null) {
          throw DdlErrors.noSchema(name.last());
        }
        changeOwner(found, set.owner());
      }
      case ObjectRef.Named(_, ObjectKind named, QualifiedName name)
          when named == ObjectKind.TABLE
              || named == ObjectKind.VIEW
              || named == ObjectKind.MATERIALIZED_VIEW
              || named == ObjectKind.SEQUENCE ->
          changeOwner(name, set.owner());
      case ObjectRef of when FunctionEditor.edits(kind) ->
          changeOwner(new FunctionEditor(editor).find(of), set.owner());
      case ObjectRef of when CustomObjectEditor.edits(kind) ->
          changeOwner(new CustomObjectEditor(editor).find(of), set.owner());
      case ObjectRef of when kind == ObjectKind.COLLATION ->
          changeOwner(new CollationDdlExecutor(editor).find(of), set.owner());
      case ObjectRef of when kind == ObjectKind.TABLESPACE ->
          changeOwner(new TablespaceDdlExecutor(editor).owned(of), set.owner());
      case ObjectRef of when TypeEditor.edits(kind) ->
          changeOwner(new TypeEditor(editor).find(of), set.owner());
      default ->
          throw SqlError.unsupported(
              "OWNER TO of a " + kind.words().toLowerCase(Locale.ROOT), set.at());
    }
    return "ALTER " + kind.words();
  }

  /// Transfers a table, view or sequence to a role.
  void changeOwner(QualifiedName name, RoleSpec owner) {
    Relation found = editor.view().find(name.parts());
    if (found == null) {
      throw DdlErrors.undefinedRelation(name);
    }
    changeOwner((Descriptor) found, owner);
  }

  private void changeOwner(Descriptor object, RoleSpec owner) {
    Owners.changeOwner(editor.transaction(), editor.session(), object, owner);
  }
}
