package io.halcyon.sql.restore;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.AggregateDefinition;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.EnumDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Materialized;
import io.halcyon.sql.catalog.MultirangeDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.storage.LockingAccess;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.TypeDetails.Label;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Maps the object ids and storage ids of a backup to their new values in this cluster.
///
/// @param ids the new object ids by the old; an id that is not in the map stays the same
/// @param storageIds the new storage ids by the old
record Renumbering(Map<Integer, Integer> ids, Map<Integer, Integer> storageIds) {
  Renumbering {
    ids = Map.copyOf(ids);
    storageIds = Map.copyOf(storageIds);
  }

  /// Returns the storage ids of the objects' keys.
  static NavigableSet<Integer> storageIdsOf(List<Descriptor> objects) {
    NavigableSet<Integer> storageIds = new TreeSet<>();
    for (Descriptor object : objects) {
      if (object instanceof TableDescriptor table) {
        storageIds.add(table.storage());
        table.indexes().stream()
            .map(IndexDescriptor::storage)
            .filter(storage -> storage != 0)
            .forEach(storageIds::add);
      } else if (object instanceof SequenceDescriptor sequence) {
        storageIds.add(sequence.positionKey());
      } else if (object instanceof TablespaceDescriptor tablespace) {
        storageIds.addAll(List.of(tablespace.id(), tablespace.reservation()));
      }
    }
    return storageIds;
  }

  /// Allocates new ids for objects and their parts, and returns them by the old ones.
  static Map<Integer, Integer> allocateIds(LockingAccess transaction, List<Descriptor> objects) {
    // Sorted, because the ids of a composite type must stay consecutive.
    Set<Integer> old = new TreeSet<>();
    objects.forEach(object -> old.addAll(TableSelection.ids(object)));
    Map<Integer, Integer> ids = new HashMap<>();
    int next = CatalogStore.allocateIds(transaction, old.size());
    for (int id : old) {
      ids.put(id, next++);
    }
    return ids;
  }

  /// Returns the new id of an object, or the new OID of a type.
  int id(int old) {
    int relation = RowTypes.relation(old);
    if (relation != 0) {
      return old - relation + id(relation);
    }
    return DomainDescriptor.isArray(old)
        ? DomainDescriptor.arrayOf(id(DomainDescriptor.idOf(old)))
        : ids.getOrDefault(old, old);
  }

  private int number(int old) {
    return Objects.requireNonNull(storageIds.get(old), () -> "no number for " + old);
  }

  Descriptor of(Descriptor object) {
    return switch (object) {
      case SchemaDescriptor schema ->
          new SchemaDescriptor(
              id(schema.id()),
              id(schema.database()),
              schema.name(),
              schema.comment(),
              schema.extensions());
      case CollationDescriptor old ->
          new CollationDescriptor(
              id(old.id()), id(old.schema()), old.name(), old.definition(), old.comment());
      case TablespaceDescriptor old ->
          new TablespaceDescriptor(
              old.id(),
              old.name(),
              StoredKey.groupOf(number(old.id())),
              number(old.reservation()),
              old.options(),
              old.comment());
      case SubscriptionDescriptor old -> old.restored(id(old.id()), id(old.database()));
      case PublicationDescriptor publication -> publication.renumbered(this::id);
      case CustomObject custom -> custom.renumbered(this::id);
      case EnumDescriptor listed -> enumOf(listed);
      case DomainDescriptor domain -> domain(domain);
      case SequenceDescriptor sequence -> sequence(sequence);
      case TableDescriptor table -> table(table);
      case ViewDescriptor view -> view(view);
      case CompositeDescriptor composite -> composite(composite);
      case RangeDescriptor old ->
          new RangeDescriptor(
              id(old.id()),
              id(old.schema()),
              old.name(),
              id(old.subtype()),
              collation(old.collation()),
              old.operatorClass(),
              id(old.difference()),
              old.comment());
      case MultirangeDescriptor old ->
          new MultirangeDescriptor(id(old.id()), id(old.schema()), old.name(), old.comment());
      case FunctionDescriptor function -> function(function);
      case DatabaseDescriptor database -> database(database);
      // Roles are restored only with a whole catalog, whose objects keep their ids.
      case RoleDescriptor _ -> object;
    };
  }

  private DatabaseDescriptor database(DatabaseDescriptor old) {
    Map<Integer, Map<String, String>> settings = new HashMap<>();
    old.settings().forEach((role, values) -> settings.put(id(role), values));
    return new DatabaseDescriptor(
        id(old.id()),
        old.name(),
        old.allowsConnections(),
        old.ofEverybody(),
        settings,
        old.impliesPublic(),
        old.comment(),
        collation(old.collation()),
        id(old.tablespace()),
        old.chosenGroup(),
        old.template());
  }

  private ViewDescriptor view(ViewDescriptor old) {
    Map<Integer, Collation> collations = new HashMap<>(old.collations());
    collations.replaceAll((_, each) -> Objects.requireNonNull(collation(each)));
    return new ViewDescriptor(
        id(old.id()),
        id(old.schema()),
        old.name(),
        old.columns(),
        Lists.map(old.types(), this::id),
        old.modifiers(),
        RegclassIds.renumbered(old.query(), this::id),
        Lists.map(old.uses(), this::id),
        found(old.names()),
        old.options(),
        old.check(),
        old.comment(),
        Lists.map(old.triggers(), trigger -> trigger.renumbered(this::id)),
        collations,
        old.columnComments());
  }

  private Map<String, Relation.Found> found(Map<String, Relation.Found> old) {
    Map<String, Relation.Found> names = new HashMap<>(old);
    names.replaceAll((_, each) -> new Relation.Found(id(each.id()), each.columns()));
    return names;
  }

  private @Nullable Materialized materialized(@Nullable Materialized old) {
    return old == null
        ? null
        : new Materialized(
            RegclassIds.renumbered(old.query(), this::id),
            Lists.map(old.uses(), this::id),
            found(old.names()),
            old.populated());
  }

  private CompositeDescriptor composite(CompositeDescriptor old) {
    return new CompositeDescriptor(
        id(old.id()),
        id(old.schema()),
        old.name(),
        Lists.map(
            old.attributes(),
            each ->
                new CompositeDescriptor.Attribute(
                    each.name(),
                    id(each.type()),
                    each.modifier(),
                    each.nested(),
                    collation(each.collation()),
                    each.comment())),
        old.comment(),
        old.dropped());
  }

  private FunctionDescriptor function(FunctionDescriptor old) {
    return new FunctionDescriptor(
        id(old.id()),
        id(old.schema()),
        old.name(),
        Lists.map(
            old.parameters(),
            each ->
                new FunctionDescriptor.Parameter(
                    each.name(), each.mode(), id(each.type()), text(each.defaultText()))),
        id(old.result()),
        id(old.rowsOf()),
        old.returnsSet(),
        old.language(),
        old.bound() ? RegclassIds.renumbered(old.body(), this::id) : old.body(),
        old.volatility(),
        old.strict(),
        old.settings(),
        old.reach(),
        old.calls(),
        old.comment(),
        old.procedure(),
        old.definer(),
        old.restricted(),
        old.overloads(),
        aggregate(old.aggregate()),
        old.bound(),
        old.hints());
  }

  private @Nullable AggregateDefinition aggregate(@Nullable AggregateDefinition old) {
    return old == null
        ? null
        : new AggregateDefinition(
            id(old.transition()),
            id(old.finish()),
            old.finishExtra(),
            id(old.stateType()),
            old.initial());
  }

  private @Nullable Collation collation(@Nullable Collation old) {
    return old == null || old.oid() < CatalogSnapshot.FIRST_USER_ID
        ? old
        : old.withOid(id(old.oid()));
  }

  private EnumDescriptor enumOf(EnumDescriptor listed) {
    return new EnumDescriptor(
        id(listed.id()),
        id(listed.schema()),
        listed.name(),
        id(listed.arrayId()),
        listed.labels().stream()
            .map(label -> new Label(id(label.id()), label.text(), label.place()))
            .toList(),
        listed.comment());
  }

  private DomainDescriptor domain(DomainDescriptor old) {
    return new DomainDescriptor(
        id(old.id()),
        id(old.schema()),
        old.name(),
        id(old.type()),
        old.modifier(),
        old.notNull(),
        text(old.defaultText()),
        old.checks().stream().map(this::check).toList(),
        old.comment(),
        collation(old.collation()));
  }

  private SequenceDescriptor sequence(SequenceDescriptor old) {
    return new SequenceDescriptor(
        id(old.id()),
        id(old.schema()),
        old.name(),
        old.type(),
        old.start(),
        old.increment(),
        old.min(),
        old.max(),
        old.cache(),
        old.cycle(),
        id(old.ownerTable()),
        old.ownerColumn(),
        old.comment(),
        number(old.positionKey()),
        old.from());
  }

  private TableDescriptor table(TableDescriptor old) {
    return new TableDescriptor(
        id(old.id()),
        number(old.storage()),
        old.version(),
        id(old.schema()),
        old.name(),
        old.columns().stream().map(this::column).toList(),
        old.indexes().stream().map(each -> index(each).respelled(this::sequences)).toList(),
        old.checks().stream().map(this::check).toList(),
        old.foreignKeys().stream().map(this::foreignKey).toList(),
        old.nextColumn(),
        old.nextIndex(),
        old.comment(),
        materialized(old.materialized()),
        old.cached(),
        old.triggers().stream().map(trigger -> trigger.renumbered(this::id)).toList(),
        old.security().changing(policy -> policy.renumbered(this::id)),
        old.constraintComments().entrySet().stream()
            .collect(Collectors.toMap(each -> id(each.getKey()), Map.Entry::getValue)),
        old.partitionKey() == null ? null : old.partitionKey().renumbered(this::id),
        old.partition() == null ? null : old.partition().renumbered(this::id),
        old.replication().renumbered(this::id, old.indexes()),
        old.placement(),
        old.keyBlocks(),
        old.lastMove(),
        0,
        old.nextShardKey());
  }

  private ColumnDescriptor column(ColumnDescriptor old) {
    // The resolved type is filled in when the catalog is read.
    return new ColumnDescriptor(
        old.id(),
        old.name(),
        id(old.type()),
        old.modifier(),
        old.notNull(),
        text(old.defaultText()),
        old.generated(),
        old.hidden(),
        old.missing(),
        old.comment(),
        id(old.domain()),
        null,
        collation(old.collation()));
  }

  private @Nullable String text(@Nullable String old) {
    return old == null ? null : sequences(old);
  }

  private String sequences(String old) {
    return RegclassIds.withRelations(old, this::id);
  }

  private IndexDescriptor index(IndexDescriptor old) {
    return new IndexDescriptor(
        id(old.id()),
        old.number(),
        old.name(),
        old.unique(),
        old.constraint(),
        old.nullsNotDistinct(),
        old.parts().stream()
            .map(part ->
                new IndexDescriptor.Part(
                        part.column(),
                        part.expression(),
                        id(part.type()),
                        part.descending(),
                        part.nullsFirst(),
                        part.terms(),
                        part.exclusion(),
                        part.vector(),
                        collation(part.collation()))
                    .declaredAs(part.declared()))
            .toList(),
        old.include(),
        old.predicate(),
        old.partFrom(),
        old.partCount(),
        old.state(),
        old.comment(),
        old.storage() == 0 ? 0 : number(old.storage()),
        old.deferrable(),
        old.initiallyDeferred(),
        old.declared(),
        old.local(),
        old.settings());
  }

  private CheckDescriptor check(CheckDescriptor old) {
    return new CheckDescriptor(
        id(old.id()), old.name(), sequences(old.condition()), old.validated(), old.columns());
  }

  private ForeignKeyDescriptor foreignKey(ForeignKeyDescriptor old) {
    return new ForeignKeyDescriptor(
        id(old.id()),
        old.name(),
        old.columns(),
        id(old.table()),
        old.referenced(),
        old.index(),
        old.matchFull(),
        old.onUpdate(),
        old.onDelete(),
        old.setColumns(),
        old.deferrable(),
        old.initiallyDeferred(),
        old.validated(),
        old.childDisabled(),
        old.parentDisabled());
  }
}
