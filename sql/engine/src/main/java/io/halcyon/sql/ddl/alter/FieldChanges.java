package io.halcyon.sql.ddl.alter;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TypeUsers;
import io.halcyon.sql.ddl.dependency.DependencyValidator;
import io.halcyon.sql.ddl.drop.FieldDependents;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ColumnRules;
import io.halcyon.sql.ddl.edit.TableRewritePlan;
import io.halcyon.sql.encoding.MissingValueTexts;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.reference.DroppedFieldSpelling;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Applies a statement's changes of the fields of composite types and row types to the tables that
/// store such values. It compares two catalogs, so that it also sees the effects of cascades.
///
/// Stored values need no conversion, because they identify their fields by number. A table is
/// rewritten only if the change may affect its keys or generated columns.
///
/// @param before the catalog before the statement
public record FieldChanges(CatalogEditor editor, CatalogSnapshot before) {
  /// Returns whether it has planned to rewrite a table.
  ///
  /// @throws SqlError 0A000 if stored values would have to be converted
  public boolean propagate(Statement statement) {
    Map<Integer, TableDescriptor> users = new TreeMap<>();
    List<Descriptor> changed = new ArrayList<>();
    for (DescriptorDiff diff : DescriptorDiff.between(before, editor.snapshot())) {
      Descriptor now = diff.newDescriptor();
      if (now == null || diff.oldDescriptor() == null || !hasOtherFields(now)) {
        continue;
      }
      changed.add(now);
      for (TableDescriptor table : editor.snapshot().tablesUsing(now)) {
        requireNoConversion(now, table);
        users.put(table.id(), table);
      }
      // An expression may name a composite type that no column of its table has.
      if (now instanceof CompositeDescriptor type) {
        for (Descriptor other : new Dependents(editor.snapshot()).transitive(List.of(type))) {
          if (other instanceof TableDescriptor table) {
            users.put(table.id(), table);
          }
        }
      }
    }
    if (changed.isEmpty()) {
      return false;
    }
    List<Integer> tables = Lists.filter(users.keySet(), id -> before.find(id) != null);
    // The statement's own change of the type is checked with the rest of its changes.
    editor
        .cascadeEffects()
        .run(
            _ -> {},
            () -> {
              tables.forEach(id ->
                  editor.put(
                      new DroppedFieldSpelling(editor.snapshot())
                          .inDefaultsOf(
                              MissingValueTexts.follow(
                                  editor.snapshot().table(id), before, editor.snapshot()))));
              if (cascades(statement)) {
                new FieldDependents(editor).removeBroken(changed, before);
                editor.transaction().catalogChanged();
              }
            });
    boolean rewrites = false;
    for (int id : tables) {
      if (editor.snapshot().find(id) instanceof TableDescriptor table) {
        rewrites |= planRewrite(table, changed);
      }
    }
    return rewrites;
  }

  private static boolean cascades(Statement statement) {
    return switch (statement) {
      case ObjectStatement.Drop drop -> drop.cascade();
      case RoleStatement.DropOwned drop -> drop.cascade();
      case TableStatement.AlterTable alter ->
          Lists.any(
              alter.actions(),
              each -> each instanceof AlterAction.DropColumn drop && drop.cascade());
      default -> false;
    };
  }

  /// A row type counts only if another object is built from it, or stored SQL names it.
  private boolean hasOtherFields(Descriptor object) {
    boolean usedRowType =
        object instanceof Relation
            && (!editor.snapshot().tablesUsing(object).isEmpty()
                || before.references().namesType(object.id()));
    if (!(object instanceof CompositeDescriptor) && !usedRowType) {
      return false;
    }
    List<TypeDetails.Field> was = fields(object, before);
    List<TypeDetails.Field> now = fields(object, editor.snapshot());
    return !was.equals(now)
        || IntStream.range(0, was.size()).anyMatch(i -> !hasSameType(was.get(i), now.get(i)));
  }

  private static List<TypeDetails.Field> fields(Descriptor object, CatalogSnapshot catalog) {
    return catalog.type(TypeUsers.oidsOf(object).getFirst()).fields();
  }

  private static boolean hasSameType(TypeDetails.Field one, TypeDetails.Field other) {
    return one.type().declaredOid() == other.type().declaredOid()
        && one.modifier() == other.modifier()
        && one.type().hasLocaleOf(other.type());
  }

  private void requireNoConversion(Descriptor object, TableDescriptor user) {
    Map<Integer, TypeDetails.Field> old = new HashMap<>();
    fields(object, before).forEach(field -> old.put(field.number(), field));
    for (TypeDetails.Field field : fields(object, editor.snapshot())) {
      TypeDetails.Field was = old.get(field.number());
      boolean converts =
          was != null
              ? !hasSameType(was, field)
              : object instanceof TableDescriptor table
                  && hasInitialValue(table.columnById(field.number()));
      if (converts) {
        throw ColumnRules.isStored(object, user);
      }
    }
    user.columns()
        .forEach(column ->
            ColumnRules.requireStorable(column.sqlType(), column.name(), new Position(0)));
  }

  private static boolean hasInitialValue(ColumnDescriptor column) {
    Domain domain = column.sqlType().domain();
    return column.defaultOrDomains() != null
        || (domain != null && (domain.notNull() || !domain.checks().isEmpty()));
  }

  private boolean planRewrite(TableDescriptor table, List<Descriptor> changed) {
    List<Descriptor> narrowed = Lists.filter(changed, this::hasLostField);
    Predicate<SqlType> isNarrowed =
        type -> Lists.any(narrowed, each -> TypeUsers.contains(type, each));
    PartitionKey key = table.partitionKey();
    if ((key != null && Lists.any(key.typesIn(table), isNarrowed))
        || table.valueTypes().stream()
            .flatMap(type -> type.withMembers().stream())
            .anyMatch(type -> type.isRanges() && isNarrowed.test(type))) {
      throw SqlError.unsupported(
          "dropping a field that orders the ranges or partitions of table \"%s\""
              .formatted(table.name()));
    }
    List<ColumnDescriptor> affected =
        Lists.filter(
            table.columns(),
            column -> Lists.any(changed, each -> TypeUsers.contains(column.sqlType(), each)));
    boolean inKeys =
        Lists.any(
            table.indexes(),
            index -> Lists.any(index.parts(), part -> isNarrowed.test(part.typeIn(table))));
    // Even a new field changes some results, such as that of `IS NOT NULL`.
    if (!inKeys && !Lists.any(affected, column -> isInStoredResult(table, column))) {
      return false;
    }
    // The plan reads the rows with the new type, so its layout must be valid.
    new DependencyValidator(editor)
        .validate(before, DescriptorDiff.between(before, editor.snapshot()));
    TableRewritePlan plan = editor.rewritePlanFor(table);
    for (ColumnDescriptor column : affected) {
      if (column.generated() != ColumnDescriptor.Generated.STORED) {
        int ordinal = plan.before().ordinal(column.id());
        plan.setValue(
            column.id(),
            new BoundExpression.Column(
                new Position(0),
                column.sqlType(),
                column.modifier(),
                0,
                ordinal,
                "",
                column.name()),
            false);
      }
    }
    plan.markForRewrite();
    return true;
  }

  private boolean hasLostField(Descriptor object) {
    return editor.snapshot().find(object.id()) != null
        && !new HashSet<>(Lists.map(fields(object, editor.snapshot()), TypeDetails.Field::number))
            .containsAll(Lists.map(fields(object, before), TypeDetails.Field::number));
  }

  /// Returns whether an index expression, an index predicate or a generated column reads a column.
  private boolean isInStoredResult(TableDescriptor table, ColumnDescriptor column) {
    for (StoredText text : StoredTexts.of(table)) {
      boolean stored =
          text.kind().isIndex()
              || (text.kind() == StoredText.Kind.COLUMN_DEFAULT
                  && table.columnById(text.slot().id()).generated()
                      == ColumnDescriptor.Generated.STORED);
      if (stored
          && Lists.any(
              before.references().of(text), each -> each.isColumn(table.id(), column.id()))) {
        return true;
      }
    }
    return false;
  }
}
