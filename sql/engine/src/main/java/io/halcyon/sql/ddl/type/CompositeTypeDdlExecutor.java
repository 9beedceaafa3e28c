package io.halcyon.sql.ddl.type;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor.Attribute;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TypeUsers;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ColumnCountLimits;
import io.halcyon.sql.ddl.edit.ColumnRules;
import io.halcyon.sql.ddl.expression.StoredCollations;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Executes `CREATE TYPE … AS (…)` and the attribute actions of `ALTER TYPE`.
public record CompositeTypeDdlExecutor(CatalogEditor editor) {
  public String create(QualifiedName name, ObjectStatement.CompositeType body) {
    SchemaDescriptor place = editor.view().schemaForNew(name.parts());
    new EnumDdlExecutor(editor).requireNameUnused(place.id(), name.last());
    int id = editor.transaction().ids().take(CompositeDescriptor.IDS);
    put(
        new CompositeDescriptor(
            id,
            place.id(),
            name.last(),
            Lists.map(
                body.attributes(), each -> attribute(each.name(), each.type(), each.collation())),
            null,
            List.of()));
    return "CREATE TYPE";
  }

  /// Alters the attributes. The caller applies the change to the tables that store such values.
  public String alter(TableStatement.AlterTable alter, CompositeDescriptor type) {
    CompositeDescriptor changed = type;
    for (AlterAction action : alter.actions()) {
      List<Attribute> attributes = new ArrayList<>(changed.attributes());
      switch (action) {
        case AlterAction.AddAttribute(_, var added, _) ->
            attributes.add(attribute(added.name(), added.type(), added.collation()));
        case AlterAction.SetType set -> {
          int place = place(attributes, set.column(), type);
          Attribute retyped = attribute(set.column(), set.type(), set.collation());
          attributes.set(place, retyped.commented(attributes.get(place).comment()));
        }
        case AlterAction.DropColumn drop
            when !Lists.any(attributes, each -> each.name().equals(drop.name())) ->
            editor.skipOrThrow(drop.ifExists(), missing(drop.name(), type));
        case AlterAction.DropColumn drop -> {
          changed = without(changed, drop.name());
          attributes.remove(place(attributes, drop.name(), type));
        }
        default -> throw SqlError.unsupported("this change of a composite type", alter.at());
      }
      changed = changed.with(attributes, changed.dropped());
    }
    put(changed);
    return "ALTER TYPE";
  }

  /// Executes `RENAME ATTRIBUTE`.
  public String rename(ObjectRef object, String name, String newName) {
    if (!(new TypeEditor(editor).find(object) instanceof CompositeDescriptor type)) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "relation \"%s\" does not exist".formatted(TypeEditor.name(object).last()));
    }
    change(type, name, attribute -> attribute.named(newName));
    return "ALTER TYPE";
  }

  /// Executes `COMMENT ON COLUMN` for an attribute.
  public void comment(CompositeDescriptor type, String name, @Nullable String text) {
    change(type, name, attribute -> attribute.commented(text));
  }

  private void change(CompositeDescriptor type, String name, UnaryOperator<Attribute> change) {
    List<Attribute> attributes = new ArrayList<>(type.attributes());
    int place = place(attributes, name, type);
    attributes.set(place, change.apply(attributes.get(place)));
    put(type.with(attributes, type.dropped()));
  }

  /// Returns the type without an attribute.
  public CompositeDescriptor without(CompositeDescriptor type, String name) {
    List<Attribute> attributes = new ArrayList<>(type.attributes());
    List<Integer> dropped = new ArrayList<>(type.dropped());
    int place = place(attributes, name, type);
    dropped.add(type.numbers().get(place));
    attributes.remove(place);
    return type.with(attributes, dropped);
  }

  private static int place(List<Attribute> attributes, String name, CompositeDescriptor type) {
    int place = Lists.map(attributes, Attribute::name).indexOf(name);
    if (place < 0) {
      throw missing(name, type);
    }
    return place;
  }

  private static SqlError missing(String name, CompositeDescriptor type) {
    return new SqlError(
        SqlState.UNDEFINED_COLUMN,
        "column \"%s\" of relation \"%s\" does not exist".formatted(name, type.name()));
  }

  private Attribute attribute(String name, TypeName type, @Nullable QualifiedName collation) {
    TypeBinder types = new TypeBinder(editor.view());
    TypeBinder.Typed typed = types.bind(type);
    SqlType collated = types.collated(typed.type(), collation);
    Collation own = null;
    boolean reorders = !collated.collatesLike(types.collated(typed.type(), null));
    // A dump needs the clause even if the order is the same here.
    if (reorders || collation != null) {
      own = new StoredCollations(editor.view()).stored(collated).collation();
      if (own == null && reorders) {
        throw SqlError.unsupported("overriding a domain's collation with the default", type.at());
      }
    }
    SqlType single = typed.type().isArray() ? Types.elementOf(typed.type()) : typed.type();
    if (!single.isComposite()) {
      ColumnRules.requireStorable(typed.type(), name, type.at());
    }
    return new Attribute(
        name,
        typed.type().declaredOid(),
        typed.modifier(),
        single.isComposite() || typed.type().domain() != null,
        own,
        null);
  }

  private void put(CompositeDescriptor type) {
    if (type.attributes().size() + type.dropped().size() > ColumnCountLimits.COLUMNS_MAX) {
      throw new SqlError(
          SqlState.TOO_MANY_COLUMNS,
          "tables can have at most %d columns".formatted(ColumnCountLimits.COLUMNS_MAX));
    }
    if (Lists.any(
        type.attributes(), each -> TypeUsers.contains(editor.snapshot().type(each.type()), type))) {
      throw new SqlError(
          SqlState.INVALID_TABLE_DEFINITION,
          "composite type %s cannot be made a member of itself".formatted(type.name()));
    }
    Set<String> names = new HashSet<>();
    for (Attribute each : type.attributes()) {
      if (!names.add(each.name())) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN,
            "column \"%s\" specified more than once".formatted(each.name()));
      }
    }
    editor.transaction().edit().put(type);
  }
}
