package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.EnumDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.MultirangeDescriptor;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Adds types to a selection, with what their definitions and expressions need. The cluster's type
/// of the same name is used if stored values mean the same in it.
///
/// @param saved the backup's catalog, with recorded references
record TypeSelection(CatalogSnapshot saved, CatalogSnapshot target, Selection selection) {
  /// Resolves the collations of a table or type, and what its expressions refer to. These are
  /// stored as text, so any type of the same name is accepted.
  void selectReferencedBy(Descriptor user, String name) {
    Lists.filter(saved.ofKind(CollationDescriptor.class), each -> each.isDeclaredBy(user))
        .forEach(selection::collation);
    // A function is found by its argument types, so these come first.
    List<Reference> references = new ArrayList<>(saved.references().of(user));
    references.sort(Comparator.comparing(each -> each.kind() == Reference.Kind.FUNCTION));
    for (Reference reference : references) {
      switch (saved.find(reference.id())) {
        case CollationDescriptor collation -> selection.collation(collation);
        case CustomObject custom -> selection.customObject(name, custom);
        case FunctionDescriptor function -> selection.function(name, function);
        case UserDefinedType type when reference.kind() == Reference.Kind.TYPE -> {
          SchemaDescriptor schema = target.schema(saved.schemaName(type.schema()));
          if (schema == null || target.userType(schema.id(), type.name()) == null) {
            type(type.id());
          }
        }
        case null, default -> {}
      }
    }
  }

  void type(int oid) {
    if (oid < CatalogSnapshot.FIRST_USER_ID) {
      return;
    }
    if (saved.find(RowTypes.relation(oid)) instanceof Relation relation) {
      rowType(relation);
      return;
    }
    switch (saved.definitionOf(oid)) {
      case EnumDescriptor enumType -> type(enumType);
      case DomainDescriptor domain -> domain(domain.id());
      case CompositeDescriptor composite -> composite(composite);
      case RangeDescriptor range -> range(range);
      case MultirangeDescriptor multirange -> type(multirange.rangeId());
      case null ->
          throw new SqlError(SqlState.UNDEFINED_OBJECT, "the backup lacks the type " + oid);
    }
  }

  /// Returns the cluster's type with the name of one in the backup. If there is none, selects the
  /// one in the backup and returns null.
  private @Nullable UserDefinedType existingOrSelect(UserDefinedType type) {
    selection.schema(type.schema());
    Integer schema = selection.existingIds.get(type.schema());
    UserDefinedType existing = schema == null ? null : target.userType(schema, type.name());
    if (existing == null) {
      selection.requireFree(type.schema(), type.name());
      selection.selected.put(type.id(), type);
    }
    return existing;
  }

  private void composite(CompositeDescriptor type) {
    if (selection.selected.containsKey(type.id()) || selection.existingIds.containsKey(type.id())) {
      return;
    }
    type.attributes().forEach(each -> type(each.type()));
    UserDefinedType existing = existingOrSelect(type);
    if (existing == null) {
      selectReferencedBy(type, selection.named(type.schema(), type.name()));
    } else {
      replace(type, existing, hasSameFields(type.id(), existing.id()));
    }
  }

  /// A relation whose row type a column has must be restored too, or exist in the cluster.
  private void rowType(Relation relation) {
    if (selection.selected.containsKey(relation.id())
        || selection.existingIds.containsKey(RowTypes.oid((Descriptor) relation))) {
      return;
    }
    SchemaDescriptor schema = target.schema(saved.schemaName(relation.schema()));
    Descriptor existing =
        schema == null ? null : (Descriptor) target.relation(schema.id(), relation.name());
    int oid = RowTypes.oid((Descriptor) relation);
    saved.type(oid).fields().forEach(field -> type(field.type().declaredOid()));
    if (existing == null
        || RowTypes.oid(existing) == 0
        || !hasSameFields(oid, RowTypes.oid(existing))) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "a column has the row type of %s, which the cluster lacks or defines differently: restore both"
              .formatted(selection.named(relation.schema(), relation.name())));
    }
    selection.existingIds.put(oid, RowTypes.oid(existing));
    selection.existingIds.put(relation.id(), existing.id());
  }

  /// Rows store the numbers of their fields.
  private boolean hasSameFields(int inBackup, int inCluster) {
    List<TypeDetails.Field> old = saved.type(inBackup).fields();
    List<TypeDetails.Field> now = target.type(inCluster).fields();
    return target.type(inCluster).isComposite()
        && old.size() == now.size()
        && IntStream.range(0, old.size())
            .allMatch(i ->
                old.get(i).number() == now.get(i).number()
                    && old.get(i).name().equals(now.get(i).name())
                    && old.get(i).modifier() == now.get(i).modifier()
                    && isSameType(old.get(i).type(), now.get(i).type()));
  }

  private boolean isSameType(SqlType inBackup, SqlType inCluster) {
    return new Renumbering(selection.existingIds, Map.of()).id(inBackup.declaredOid())
            == inCluster.declaredOid()
        && inBackup.hasLocaleOf(inCluster);
  }

  private void range(RangeDescriptor range) {
    type(range.subtype());
    var multirange = Objects.requireNonNull(saved.definitionOf(range.multirangeId()));
    UserDefinedType existing = existingOrSelect(range);
    if (existing != null) {
      replace(
          range,
          existing,
          existing instanceof RangeDescriptor
              && isSameType(
                  RangeType.of(saved.type(range.id())).subtype(),
                  RangeType.of(target.type(existing.id())).subtype()));
      return;
    }
    selection.schema(multirange.schema());
    selection.requireFree(multirange.schema(), multirange.name());
    selection.selected.put(multirange.id(), multirange);
    String name = selection.named(range.schema(), range.name());
    selectReferencedBy(range, name);
    if (saved.find(range.difference()) instanceof FunctionDescriptor difference) {
      selection.function(name, difference);
    }
  }

  /// Uses the cluster's type, and the objects whose ids follow its id, instead of the backup's.
  private void replace(UserDefinedType type, UserDefinedType existing, boolean same) {
    if (!same) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "the type %s is defined differently in the cluster than in the backup: rename it first"
              .formatted(selection.named(type.schema(), type.name())));
    }
    TableSelection.ids(type)
        .forEach(id -> selection.existingIds.put(id, id - type.id() + existing.id()));
  }

  private void type(EnumDescriptor enumType) {
    selection.schema(enumType.schema());
    Integer schema = selection.existingIds.get(enumType.schema());
    if (schema == null
        || !(target.userType(schema, enumType.name()) instanceof EnumDescriptor existing)) {
      selection.requireFree(enumType.schema(), enumType.name());
      selection.selected.put(enumType.id(), enumType);
      return;
    }
    // Rows store the sort positions of enum labels, not their texts.
    if (!places(existing).entrySet().containsAll(places(enumType).entrySet())) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "the type %s has other values in the cluster than in the backup: rename it first"
              .formatted(selection.named(enumType.schema(), enumType.name())));
    }
    selection.existingIds.put(enumType.id(), existing.id());
    selection.existingIds.put(enumType.arrayId(), existing.arrayId());
  }

  /// The cluster's domain of that name is used if it has the same definition.
  void domain(int id) {
    if (!(saved.find(id) instanceof DomainDescriptor domain)
        || selection.selected.containsKey(id)) {
      return;
    }
    selection.schema(domain.schema());
    Integer schema = selection.existingIds.get(domain.schema());
    if (schema == null
        || !(target.userType(schema, domain.name()) instanceof DomainDescriptor existing)) {
      selection.requireFree(domain.schema(), domain.name());
      selection.selected.put(id, domain);
      type(domain.type());
      selection.sequences(domain.defaultText());
      selectReferencedBy(domain, selection.named(domain.schema(), domain.name()));
      return;
    }
    type(domain.type());
    boolean same =
        existing.type() == new Renumbering(selection.existingIds, Map.of()).id(domain.type())
            && existing.modifier() == domain.modifier()
            && existing.notNull() == domain.notNull()
            && Collation.sameOrder(existing.collation(), domain.collation())
            && conditions(existing).equals(conditions(domain));
    if (!same) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          ("the domain %s is defined differently in the cluster than in the backup: rename "
                  + "it first")
              .formatted(selection.named(domain.schema(), domain.name())));
    }
    selection.existingIds.put(id, existing.id());
  }

  private static Set<String> conditions(DomainDescriptor domain) {
    return domain.checks().stream().map(CheckDescriptor::condition).collect(Collectors.toSet());
  }

  private static Map<Double, String> places(EnumDescriptor enumType) {
    Map<Double, String> places = new HashMap<>();
    enumType.labels().forEach(label -> places.put(label.place(), label.text()));
    return places;
  }
}
