package io.halcyon.sql.ddl.type;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor.Attribute;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ColumnCountLimits;
import io.halcyon.sql.ddl.edit.ColumnRules;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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
            null));
    return "CREATE TYPE";
  }

  /// Alters the attributes. Composite values are never stored, so no data needs conversion.
  public String alter(TableStatement.AlterTable alter, CompositeDescriptor type) {
    for (Descriptor other : editor.snapshot().dependents(type.id())) {
      if (other instanceof TableDescriptor && Dependencies.names(other, type)) {
        throw SqlError.unsupported(
            "changing type \"%s\", which an expression of \"%s\" names,"
                .formatted(type.name(), other.name()));
      }
    }
    List<Attribute> attributes = new ArrayList<>(type.attributes());
    for (AlterAction action : alter.actions()) {
      switch (action) {
        case AlterAction.AddAttribute(_, var added, _) ->
            attributes.add(attribute(added.name(), added.type(), added.collation()));
        case AlterAction.SetType set when set.collation() == null ->
            attributes.set(
                place(attributes, set.column(), type), attribute(set.column(), set.type(), null));
        case AlterAction.DropColumn drop
            when !Lists.any(attributes, each -> each.name().equals(drop.name())) ->
            editor.skipOrThrow(drop.ifExists(), missing(drop.name(), type));
        case AlterAction.DropColumn drop -> attributes.remove(place(attributes, drop.name(), type));
        default -> throw SqlError.unsupported("this change of a composite type", alter.at());
      }
    }
    put(new CompositeDescriptor(type.id(), type.schema(), type.name(), attributes, type.comment()));
    return "ALTER TYPE";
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
    if (!types.collated(typed.type(), collation).collatesLike(types.collated(typed.type(), null))) {
      throw SqlError.unsupported("COLLATE on an attribute of a composite type", type.at())
          .withHint("Use a domain that has the collation.");
    }
    SqlType single = typed.type().isArray() ? Types.elementOf(typed.type()) : typed.type();
    if (RowTypes.relation(single.oid()) != 0) {
      throw SqlError.unsupported("the type of a table's rows in a composite type", type.at());
    }
    if (!single.isComposite()) {
      ColumnRules.requireStorable(typed.type(), name, type.at());
    }
    return new Attribute(
        name,
        typed.type().declaredOid(),
        typed.modifier(),
        single.isComposite() || typed.type().domain() != null);
  }

  private static boolean contains(SqlType outer, CompositeDescriptor type) {
    SqlType single = outer.isArray() ? Types.elementOf(outer) : outer;
    return type.is(single.oid())
        || Lists.any(single.fields(), field -> contains(field.type(), type));
  }

  private void put(CompositeDescriptor type) {
    if (type.attributes().isEmpty()) {
      throw SqlError.unsupported("a composite type without attributes");
    }
    if (type.attributes().size() > ColumnCountLimits.COLUMNS_MAX) {
      throw new SqlError(
          SqlState.TOO_MANY_COLUMNS,
          "tables can have at most %d columns".formatted(ColumnCountLimits.COLUMNS_MAX));
    }
    if (Lists.any(type.attributes(), each -> contains(editor.snapshot().type(each.type()), type))) {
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
