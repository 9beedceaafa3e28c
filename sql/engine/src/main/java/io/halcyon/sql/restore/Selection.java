package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.type.Collation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a restore of some tables takes from the backup, and what it finds in the cluster instead.
/// Used by one thread.
final class Selection {
  // The objects to restore, by their id in the backup.
  final Map<Integer, Descriptor> selected = new TreeMap<>();
  // The ids of existing cluster objects that replace objects of the backup, by the id in the
  // backup.
  final Map<Integer, Integer> existingIds = new HashMap<>();

  private final CatalogSnapshot saved;
  private final CatalogSnapshot target;

  Selection(CatalogSnapshot saved, CatalogSnapshot target) {
    this.saved = saved;
    this.target = target;
  }

  void schema(int id) {
    SchemaDescriptor schema = (SchemaDescriptor) Objects.requireNonNull(saved.find(id));
    SchemaDescriptor existing = target.schema(schema.name());
    if (existing == null) {
      selected.put(id, schema);
    } else {
      existingIds.put(id, existing.id());
    }
  }

  /// The schema id is from the backup; the cluster may have that schema under another id.
  void requireFree(int schema, String name) {
    Integer existing = existingIds.get(schema);
    if (existing != null
        && (target.isNameTaken(existing, name) || target.userType(existing, name) != null)) {
      throw new SqlError(
          SqlState.DUPLICATE_TABLE,
          "the cluster has \"%s\" already: drop or rename it first, or give a new name with --as"
              .formatted(named(schema, name)));
    }
  }

  String named(int schema, String name) {
    return QuotedName.of(saved.schemaName(schema)) + "." + QuotedName.of(name);
  }

  /// The cluster's collation of that name is used if it has the same order.
  void collation(CollationDescriptor collation) {
    schema(collation.schema());
    Integer schema = existingIds.get(collation.schema());
    CollationDescriptor existing =
        schema == null ? null : target.collation(schema, collation.name());
    if (existing == null) {
      selected.put(collation.id(), collation);
    } else if (Collation.sameOrder(existing.definition(), collation.definition())) {
      existingIds.put(collation.id(), existing.id());
    } else {
      throw new SqlError(
          SqlState.COLLATION_MISMATCH,
          "the collation %s is defined differently in the cluster than in the backup: rename it first"
              .formatted(named(collation.schema(), collation.name())));
    }
  }

  /// The dependencies of a function body cannot be determined, so the function must already exist
  /// in the cluster.
  void function(String caller, FunctionDescriptor function) {
    SchemaDescriptor schema = target.schema(saved.schemaName(function.schema()));
    List<Integer> types =
        function.argumentTypes().stream()
            .map(type -> existingIds.getOrDefault(type, type))
            .toList();
    FunctionDescriptor existing =
        schema == null ? null : target.routines().find(schema.id(), function.name(), types);
    if (existing == null
        || existing.result() != existingIds.getOrDefault(function.result(), function.result())) {
      throw new SqlError(
          SqlState.UNDEFINED_FUNCTION,
          "%s calls the function %s, which the cluster does not have: create it first"
              .formatted(caller, named(function.schema(), function.name())));
    }
    existingIds.put(function.id(), existing.id());
  }

  void sequences(@Nullable String defaultText) {
    for (int id : RegclassIds.relationsIn(defaultText == null ? "" : defaultText)) {
      if (saved.find(id) instanceof SequenceDescriptor) {
        sequence(id);
      }
    }
  }

  /// A sequence that a restored table owns is restored with it. For any other, the cluster's
  /// sequence of that name is used if it exists.
  void sequence(int id) {
    if (!(saved.find(id) instanceof SequenceDescriptor sequence)) {
      throw new SqlError(SqlState.UNDEFINED_TABLE, "the backup lacks the sequence " + id);
    }
    schema(sequence.schema());
    Integer schema = existingIds.get(sequence.schema());
    boolean owned = selected.containsKey(sequence.ownerTable());
    if (!owned
        && schema != null
        && target.relation(schema, sequence.name()) instanceof SequenceDescriptor existing) {
      existingIds.put(id, existing.id());
      return;
    }
    requireFree(sequence.schema(), sequence.name());
    selected.put(id, owned ? sequence : sequence.ownedBy(0, 0));
  }

  /// An operator, cast or text search object must already exist in the cluster.
  void customObject(String user, CustomObject needed) {
    if (!Lists.any(
        target.customObjects().all(),
        each -> qualified(each, target).equals(qualified(needed, saved)))) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT,
          "%s uses the %s, which the cluster does not have: create it first"
              .formatted(user, needed.described(saved)));
    }
  }

  private static List<String> qualified(CustomObject object, CatalogSnapshot catalog) {
    return List.of(catalog.schemaName(object.namespace()), object.described(catalog));
  }
}
