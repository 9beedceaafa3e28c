package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.pgcatalog.ObjectAddress;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.deparse.ConstraintDeparser;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Converts the recorded references of stored SQL to the addresses in `pg_depend`.
record ReferencedAddresses(CatalogSnapshot catalog) {
  /// Returns what one text refers to. As in PostgreSQL, a relation is listed only if none of its
  /// columns is.
  Set<ObjectAddress> of(int object, StoredText.Kind kind, int id) {
    return of(catalog.references().of(object, StoredText.Slot.of(kind, id)), false);
  }

  /// Returns what some texts of an object refer to.
  Set<ObjectAddress> of(Descriptor object, Predicate<StoredText> texts) {
    return of(
        StoredTexts.of(object).stream()
            .filter(texts)
            .flatMap(text -> catalog.references().of(text).stream())
            .toList(),
        object instanceof FunctionDescriptor);
  }

  /// @param ofRoutine whether an index stands for its constraint, as in `ON CONFLICT ON CONSTRAINT`
  private Set<ObjectAddress> of(List<Reference> references, boolean ofRoutine) {
    Set<ObjectAddress> found = new LinkedHashSet<>();
    for (Reference reference : references) {
      boolean hasColumns =
          reference.kind() == Reference.Kind.RELATION
              && Lists.any(
                  references,
                  each -> each.kind() == Reference.Kind.COLUMN && each.id() == reference.id());
      Descriptor object = catalog.find(reference.id());
      if (!hasColumns && (object != null || reference.id() == 0)) {
        ObjectAddress constraint = ofRoutine ? constraint(reference, object) : null;
        found.add(constraint == null ? address(reference) : constraint);
      }
    }
    return found;
  }

  private static @Nullable ObjectAddress constraint(
      Reference reference, @Nullable Descriptor object) {
    if (reference.kind() == Reference.Kind.INDEX && object instanceof TableDescriptor table) {
      for (IndexDescriptor index : table.indexes()) {
        if (index.id() == reference.part() && index.constraint()) {
          return ObjectClass.CONSTRAINT.at(ConstraintDeparser.constraintId(index));
        }
      }
    }
    return null;
  }

  private ObjectAddress address(Reference reference) {
    int id = reference.id();
    return switch (reference.kind()) {
      case RELATION -> ObjectClass.RELATION.at(id);
      case COLUMN, FIELD ->
          ObjectAddress.ofColumn(
              catalog.find(id) instanceof CompositeDescriptor type ? type.relationId() : id,
              reference.part());
      case INDEX -> ObjectClass.RELATION.at(reference.part());
      case PRIMARY_KEY ->
          ObjectClass.CONSTRAINT.at(ConstraintDeparser.constraintId(catalog.table(id).primary()));
      case TYPE, LITERAL, EXTENSION_TYPE -> ObjectClass.TYPE.at(reference.part());
      case FUNCTION -> ObjectClass.FUNCTION.at(id);
      case COLLATION -> ObjectClass.COLLATION.at(id);
      case PREDEFINED_COLLATION -> ObjectClass.COLLATION.at(reference.part());
      case CUSTOM_OBJECT ->
          ObjectClass.of((CustomObject) Objects.requireNonNull(catalog.find(id))).at(id);
    };
  }
}
