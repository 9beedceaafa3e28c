package io.halcyon.sql.schema;

import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.role.Owners;
import java.util.Locale;

/// Executes `ALTER … OWNER TO`.
final class OwnerChanger {
  private final Schema schema;

  OwnerChanger(Schema schema) {
    this.schema = schema;
  }

  String alter(ObjectStatement.SetOwner set) {
    ObjectKind kind = set.object().kind();
    if (kind == ObjectKind.DATABASE) {
      return new DatabaseMaker(schema).give(set);
    }
    switch (set.object()) {
      case ObjectRef.Named(_, ObjectKind named, QualifiedName name)
          when named == ObjectKind.SCHEMA -> {
        SchemaDescriptor found = schema.snapshot().schema(name.last());
        if (found == null) {
          throw Renamer.noSchema(name.last());
        }
        give(found, set.owner());
      }
      case ObjectRef.Named(_, ObjectKind named, QualifiedName name)
          when named == ObjectKind.TABLE
              || named == ObjectKind.VIEW
              || named == ObjectKind.MATERIALIZED_VIEW
              || named == ObjectKind.SEQUENCE ->
          give(name, set.owner());
      case ObjectRef of when FunctionEditor.edits(kind) ->
          give(new FunctionEditor(schema).find(of), set.owner());
      case ObjectRef of when kind == ObjectKind.COLLATION ->
          give(new CollationMaker(schema).find(of), set.owner());
      case ObjectRef of when kind == ObjectKind.TABLESPACE ->
          give(new TablespaceMaker(schema).owned(of), set.owner());
      case ObjectRef of when TypeEditor.edits(kind) ->
          give(new TypeEditor(schema).find(of), set.owner());
      default ->
          throw SqlError.unsupported(
              "OWNER TO of a " + kind.words().toLowerCase(Locale.ROOT), set.at());
    }
    return "ALTER " + kind.words();
  }

  /// Transfers a table, view or sequence to a role.
  void give(QualifiedName name, RoleSpec owner) {
    Relation found = schema.view().find(name.parts());
    if (found == null) {
      throw Schema.missing(name);
    }
    give((Descriptor) found, owner);
  }

  private void give(Descriptor object, RoleSpec owner) {
    Owners.give(schema.transaction(), schema.session(), object, owner);
  }
}
