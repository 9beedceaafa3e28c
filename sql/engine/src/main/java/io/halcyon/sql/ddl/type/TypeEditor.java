package io.halcyon.sql.ddl.type;

import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// Executes `RENAME`, `SET SCHEMA` and `COMMENT` for types and domains.
public final class TypeEditor {
  private final CatalogEditor editor;
  private final EnumDdlExecutor types;

  public TypeEditor(CatalogEditor editor) {
    this.editor = editor;
    this.types = new EnumDdlExecutor(editor);
  }

  public static boolean edits(ObjectKind kind) {
    return kind == ObjectKind.TYPE || kind == ObjectKind.DOMAIN;
  }

  public static QualifiedName name(ObjectRef object) {
    return switch (object) {
      case ObjectRef.OfType(_, _, var type) -> type.name();
      case ObjectRef.Named(_, _, QualifiedName name) -> name;
      default -> throw SqlError.unsupported("this kind of type", object.at());
    };
  }

  /// Returns the type that a statement refers to.
  public UserDefinedType find(ObjectRef object) {
    QualifiedName name = name(object);
    if (object.kind() == ObjectKind.DOMAIN) {
      return DomainDdlExecutor.find(editor.view(), name);
    }
    UserDefinedType found = editor.view().userType(name.parts());
    return found == null ? types.find(name) : found;
  }

  public String rename(ObjectStatement.Rename rename) {
    UserDefinedType type = find(rename.object());
    if (rename.part() != null) {
      String constraint = rename.part().name();
      types.putChanged(
          new DomainDdlExecutor(editor)
              .renamed((DomainDescriptor) type, constraint, rename.newName()));
    } else {
      types.requireNameUnused(type.schema(), rename.newName());
      types.putChanged(type.named(type.schema(), rename.newName()));
    }
    return "ALTER " + rename.object().kind().words();
  }

  public String move(ObjectStatement.SetSchema move, SchemaDescriptor place) {
    UserDefinedType type = find(move.object());
    if (type.schema() != place.id()) {
      types.requireNameUnused(place.id(), type.name());
      types.putChanged(type.named(place.id(), type.name()));
    }
    return "ALTER " + move.object().kind().words();
  }

  public String comment(ObjectRef object, @Nullable String text) {
    editor.transaction().edit().put(find(object).commented(text));
    return "COMMENT";
  }
}
