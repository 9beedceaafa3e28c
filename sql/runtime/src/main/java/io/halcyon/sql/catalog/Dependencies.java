package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.Collation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Finds what catalog objects depend on: the ids in their descriptors, and the {@link References}
/// of their SQL, which must have been recorded. Immutable.
public final class Dependencies {
  private final CatalogSnapshot catalog;

  public Dependencies(CatalogSnapshot catalog) {
    this.catalog = catalog;
  }

  /// Returns the ids of the relations that a view reads, and of the others that it mentions.
  public static List<Integer> needs(Relation view) {
    String query = view.query();
    if (query == null || !query.contains("regclass")) {
      return view.uses();
    }
    Stream<Integer> mentioned =
        RegclassIds.mentionedIn(query).stream().filter(id -> id != view.id());
    return Stream.concat(view.uses().stream(), mentioned).distinct().toList();
  }

  /// Returns `ids` and their transitive dependencies, apart from foreign keys.
  public Set<Integer> of(Collection<Integer> ids) {
    Set<Integer> reached = new HashSet<>(ids);
    Deque<Integer> left = new ArrayDeque<>(ids);
    for (Integer id = left.poll(); id != null; id = left.poll()) {
      Descriptor object = catalog.find(id);
      if (object != null) {
        direct(object).stream().filter(reached::add).forEach(left::add);
      }
    }
    return reached;
  }

  /// The inverse of {@link #of}: returns the objects whose result would contain `target`.
  public Set<Integer> on(int target) {
    Set<Integer> reached = new HashSet<>(Set.of(target));
    Deque<Integer> left = new ArrayDeque<>(reached);
    for (Integer id = left.poll(); id != null; id = left.poll()) {
      for (Descriptor other : catalog.dependents(id)) {
        if (direct(other).contains(id) && reached.add(other.id())) {
          left.add(other.id());
        }
      }
    }
    return reached;
  }

  /// Returns the ids of an object's container and of the objects that its descriptor has by id,
  /// except types and foreign keys.
  static List<Integer> byId(Descriptor object) {
    List<Integer> ids = new ArrayList<>();
    if (object instanceof Relation relation) {
      ids.add(relation.schema());
      ids.addAll(needs(relation));
      relation.triggers().forEach(trigger -> ids.add(trigger.function()));
    }
    if (object instanceof SchemaDescriptor schema && !SchemaDescriptor.isTemporary(schema)) {
      ids.add(schema.database());
    }
    if (object instanceof SubscriptionDescriptor subscription) {
      ids.add(subscription.database());
    }
    if (object instanceof PublicationDescriptor publication) {
      ids.add(publication.database());
      publication.schemas().forEach(each -> ids.add(each.schema()));
    }
    if (object instanceof TableDescriptor table) {
      table.replication().memberships().forEach(each -> ids.add(each.publication()));
    }
    if (object instanceof CollationDescriptor collation) {
      ids.add(collation.schema());
    }
    if (object instanceof CustomObject custom) {
      ids.add(custom.namespace());
      ids.addAll(Lists.filter(custom.needs(), id -> id >= CatalogSnapshot.FIRST_USER_ID));
      ids.addAll(Lists.filter(Lists.map(custom.types(), RowTypes::relation), id -> id != 0));
    }
    CollationDescriptor.in(object).stream()
        .map(Collation::oid)
        .filter(oid -> oid >= CatalogSnapshot.FIRST_USER_ID)
        .forEach(ids::add);
    if (object instanceof UserDefinedType type) {
      ids.add(type.schema());
    }
    if (object instanceof RangeDescriptor range
        && range.difference() >= CatalogSnapshot.FIRST_USER_ID) {
      ids.add(range.difference());
    }
    if (object instanceof TableDescriptor table && table.partition() != null) {
      ids.add(table.parent());
    }
    if (object instanceof SequenceDescriptor sequence && sequence.ownerTable() != 0) {
      ids.add(sequence.ownerTable());
    }
    if (object instanceof FunctionDescriptor function) {
      ids.add(function.schema());
      ids.addAll(function.relations());
      ids.addAll(function.supportFunctions());
    }
    if (object instanceof TableDescriptor table) {
      for (Policy policy : table.security().policies()) {
        ids.addAll(policy.roles());
        policy
            .conditions()
            .forEach(each -> each.names().values().forEach(used -> ids.add(used.id())));
      }
    }
    return ids;
  }

  /// Returns the ids of the objects that an object uses directly.
  public List<Integer> direct(Descriptor object) {
    List<Integer> ids = byId(object);
    for (int oid : userTypes(object)) {
      UserDefinedType type = catalog.definitionOf(oid);
      if (type != null) {
        ids.add(type.id());
      } else if (RowTypes.relation(oid) != 0) {
        ids.add(RowTypes.relation(oid));
      }
    }
    catalog.references().of(object).stream()
        .map(Reference::id)
        .filter(id -> id != 0)
        .forEach(ids::add);
    return ids;
  }

  /// Returns the OIDs of the user-defined types of an object's columns, fields or parameters.
  static List<Integer> userTypes(Descriptor object) {
    return types(object).filter(oid -> oid >= CatalogSnapshot.FIRST_USER_ID).toList();
  }

  /// Returns the OIDs of the types of an object's columns, fields or parameters; 0 is no type.
  public static Stream<Integer> types(Descriptor object) {
    return switch (object) {
      case TableDescriptor table ->
          Stream.concat(
              table.columns().stream().flatMap(column -> Stream.of(column.type(), column.domain())),
              table.indexes().stream()
                  .flatMap(index -> index.parts().stream())
                  .map(IndexDescriptor.Part::type)
                  .filter(oid -> oid >= CatalogSnapshot.FIRST_USER_ID));
      case RangeDescriptor range -> Stream.of(range.subtype());
      case MultirangeDescriptor multirange -> Stream.of(multirange.rangeId());
      case ViewDescriptor view -> view.types().stream();
      case CustomObject custom -> custom.types().stream();
      case DomainDescriptor domain -> Stream.of(domain.type());
      case CompositeDescriptor composite ->
          composite.attributes().stream().map(CompositeDescriptor.Attribute::type);
      case FunctionDescriptor function ->
          Stream.concat(
              Stream.of(function.result(), function.stateType()),
              function.parameters().stream().map(FunctionDescriptor.Parameter::type));
      default -> Stream.empty();
    };
  }
}
