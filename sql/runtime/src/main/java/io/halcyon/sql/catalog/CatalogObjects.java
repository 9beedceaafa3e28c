package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The objects of all databases, with their resolved types and their {@link Lookup} indexes.
/// Versions share their unchanged structure.
///
/// {@link #with} mutates an instance before it returns it. After that only {@link #record} does.
/// Thread-safe.
final class CatalogObjects {
  private static final List<Descriptor> BUILT_IN =
      Stream.<Descriptor>concat(
              Stream.of(
                  DatabaseDescriptor.FIRST,
                  RoleDescriptor.PUBLIC,
                  RoleDescriptor.FIRST,
                  RoleDescriptor.KEY_VALUE),
              PredefinedRole.INITIAL.stream())
          .toList();

  record Placed(Descriptor object, int database) {}

  /// @param definition id of the {@link UserDefinedType} that defines the type or its element type
  record ResolvedType(SqlType type, int definition) {}

  private IdMap<Placed> byId;
  private IdMap<ResolvedType> types;
  // Keys: lookup key (31 bits) | object id (32 bits).
  private final Map<Lookup, LongTrie<Descriptor>> indexes = new EnumMap<>(Lookup.class);
  private final LongAdder visited;
  private volatile ReferenceIndex references = ReferenceIndex.EMPTY;

  private CatalogObjects(IdMap<Placed> byId, IdMap<ResolvedType> types, LongAdder visited) {
    this.byId = byId;
    this.types = types;
    this.visited = visited;
  }

  static CatalogObjects of(Collection<Descriptor> objects) {
    return new CatalogObjects(IdMap.empty(), IdMap.empty(), new LongAdder())
        .with(objects, List.of());
  }

  @Nullable Placed placed(int id) {
    return byId.find(id);
  }

  private @Nullable Descriptor find(int id) {
    Placed placed = byId.find(id);
    return placed == null ? null : placed.object();
  }

  @Nullable ResolvedType type(int oid) {
    return types.find(oid);
  }

  /// Returns the objects under a key, sorted by id.
  List<Descriptor> lookUp(Lookup lookup, int key) {
    LongTrie<Descriptor> found = index(lookup).subtree(indexKey(key, 0), Integer.SIZE);
    List<Descriptor> objects = new ArrayList<>(found.size());
    found.forEach((_, object) -> objects.add(object));
    visit(objects.size());
    return objects;
  }

  boolean hasAny(Lookup lookup, int key) {
    return index(lookup).subtree(indexKey(key, 0), Integer.SIZE).size() > 0;
  }

  /// Returns the ids of the objects that may differ in another version, in order.
  List<Integer> diff(CatalogObjects other) {
    List<Integer> ids = byId.diff(other.byId);
    visit(ids.size());
    return ids;
  }

  void visit(int count) {
    visited.add(count);
  }

  long visited() {
    return visited.sum();
  }

  int databaseOf(Descriptor object) {
    return switch (object) {
      case SchemaDescriptor schema -> schema.database();
      case PublicationDescriptor publication -> publication.database();
      case SubscriptionDescriptor subscription -> subscription.database();
      case Relation relation -> databaseOfSchema(relation.schema());
      case UserDefinedType type -> databaseOfSchema(type.schema());
      case CollationDescriptor collation -> databaseOfSchema(collation.schema());
      case CastDescriptor cast -> cast.database();
      case CustomObject custom -> databaseOfSchema(custom.namespace());
      case FunctionDescriptor function -> databaseOfSchema(function.schema());
      case RoleDescriptor _, DatabaseDescriptor _, TablespaceDescriptor _ ->
          CatalogSnapshot.CLUSTER;
    };
  }

  private int databaseOfSchema(int id) {
    return find(id) instanceof SchemaDescriptor schema
        ? schema.database()
        : DatabaseDescriptor.FIRST_ID;
  }

  /// Returns a new version, after first removing `removed` and then adding `written`.
  CatalogObjects with(Collection<Descriptor> written, Collection<Integer> removed) {
    CatalogObjects next = new CatalogObjects(byId, types, visited);
    next.indexes.putAll(indexes);
    Map<Integer, Descriptor> pending = new TreeMap<>();
    written.forEach(object -> pending.put(object.id(), object));
    removed.forEach(next::remove);
    pending.keySet().forEach(next::remove);

    Deque<Integer> changed = new ArrayDeque<>(removed);
    changed.addAll(pending.keySet());
    for (Integer id = changed.poll(); id != null; id = changed.poll()) {
      for (Descriptor derived : next.derivedFrom(find(id), pending.get(id))) {
        next.remove(derived.id());
        pending.put(derived.id(), derived);
        changed.add(derived.id());
      }
    }
    next.addAll(pending.values());
    next.references = referencesAfter(written, removed);
    return next;
  }

  ReferenceIndex references() {
    return references;
  }

  synchronized void record(RecordedReferences recorded, boolean stored) {
    references = references.with(recorded, stored);
  }

  private ReferenceIndex referencesAfter(
      Collection<Descriptor> written, Collection<Integer> removed) {
    ReferenceIndex index = references;
    for (int id : removed) {
      index = index.without(id);
    }
    for (Descriptor object : written) {
      // Every write to a cached table raises its version.
      boolean unchanged =
          index.byObject().containsKey(object.id())
              && object instanceof TableDescriptor table
              && find(table.id()) instanceof TableDescriptor old
              && old.unversioned().equals(table.unversioned());
      if (!unchanged) {
        index =
            StoredTexts.of(object).isEmpty()
                ? index.without(object.id())
                : index.invalidated(object.id());
      }
    }
    return index;
  }

  /// Returns the objects whose types must be resolved again when another object changes.
  private List<Descriptor> derivedFrom(@Nullable Descriptor old, @Nullable Descriptor now) {
    if (old instanceof UserDefinedType || old instanceof Relation) {
      List<Descriptor> users = new ArrayList<>();
      TypeUsers.oidsOf(old).forEach(oid -> users.addAll(lookUp(Lookup.REFERENCE, oid)));
      // A resolved range type contains the name of its multirange type.
      Descriptor range =
          old instanceof MultirangeDescriptor multirange ? find(multirange.rangeId()) : null;
      if (range != null) {
        users.add(range);
      }
      return users;
    }
    // A resolved domain contains the name of its schema.
    return old instanceof SchemaDescriptor && now != null && !old.name().equals(now.name())
        ? Lists.filter(lookUp(Lookup.REFERENCE, old.id()), DomainDescriptor.class::isInstance)
        : List.of();
  }

  private void addAll(Collection<Descriptor> objects) {
    // Order matters: schemas determine the database of other objects, and tables need their types.
    Predicate<Descriptor> inSchema =
        each ->
            each instanceof Relation
                || each instanceof UserDefinedType
                || each instanceof CollationDescriptor
                || each instanceof CustomObject
                || each instanceof FunctionDescriptor;
    objects.stream().filter(inSchema.negate()).forEach(this::add);
    BUILT_IN.forEach(this::addIfAbsent);
    if (find(DatabaseDescriptor.FIRST_ID) instanceof DatabaseDescriptor first
        && first.impliesPublic()) {
      addIfAbsent(SchemaDescriptor.PUBLIC);
    }
    Resolution resolution = new Resolution(objects);
    for (Descriptor object : objects) {
      if (object instanceof UserDefinedType) {
        var _ = resolution.find(object.id());
      }
      if (inSchema.test(object)) {
        add(object instanceof TableDescriptor table ? table.resolved(resolution::find) : object);
      }
    }
  }

  /// Resolves the types of objects that are being added, which may use each other in any order.
  private final class Resolution {
    private final Map<Integer, Descriptor> pending = new HashMap<>();
    private final Map<Integer, @Nullable SqlType> rowTypes = new HashMap<>();
    private final Set<Integer> inProgress = new HashSet<>();

    Resolution(Collection<Descriptor> objects) {
      objects.forEach(each -> TypeUsers.oidsOf(each).forEach(oid -> pending.put(oid, each)));
    }

    /// @throws SqlError 42P16 if the type contains itself
    @Nullable SqlType find(int oid) {
      if (RowTypes.relation(oid) != 0) {
        SqlType rows = rowType(oid);
        return rows == null || rows.oid() == oid ? rows : Types.arrayOf(rows);
      }
      if (pending.get(oid) instanceof UserDefinedType type && !types.containsKey(type.id())) {
        enter(type);
        define(type);
      }
      ResolvedType known = types.find(oid);
      return known == null ? DomainDescriptor.builtIn(oid) : known.type();
    }

    private SqlType require(int oid) {
      return Objects.requireNonNull(find(oid), () -> "no type " + oid);
    }

    private void enter(Descriptor object) {
      if (!inProgress.add(object.id())) {
        throw new SqlError(
            SqlState.INVALID_TABLE_DEFINITION,
            "composite type %s cannot be made a member of itself".formatted(object.name()));
      }
    }

    private @Nullable SqlType rowType(int oid) {
      int id = RowTypes.relation(oid);
      Descriptor relation = definition(oid, id);
      if (relation != null && !rowTypes.containsKey(id)) {
        enter(relation);
        rowTypes.put(
            id,
            RowTypes.resolve(
                relation instanceof TableDescriptor table ? table.resolved(this::find) : relation,
                this::require));
      }
      return rowTypes.get(id);
    }

    private @Nullable Descriptor definition(int oid, int id) {
      return pending.containsKey(oid) ? pending.get(oid) : CatalogObjects.this.find(id);
    }

    private void define(UserDefinedType userType) {
      SqlType type =
          switch (userType) {
            case EnumDescriptor listed -> listed.type();
            case CompositeDescriptor composite ->
                composite.type(part -> withDefaultCollation(require(part), userType));
            case DomainDescriptor domain ->
                domain.type(require(domain.type()), nameOf(domain.schema()));
            case RangeDescriptor range ->
                range.type(require(range.subtype()), nameOf(range.multirangeId()));
            case MultirangeDescriptor multirange ->
                RangeType.of(require(multirange.rangeId())).multirange();
          };
      SqlType array =
          userType instanceof DomainDescriptor
              ? DomainDescriptor.arrayOf(type)
              : Types.arrayOf(type);
      types = types.with(userType.id(), new ResolvedType(type, userType.id()));
      if (array != null) {
        types = types.with(userType.oids().getLast(), new ResolvedType(array, userType.id()));
      }
    }

    private String nameOf(int id) {
      Descriptor object = definition(id, id);
      return object == null ? "?" : object.name();
    }
  }

  private SqlType withDefaultCollation(SqlType field, UserDefinedType owner) {
    return field.collation() == null
            && find(databaseOf(owner)) instanceof DatabaseDescriptor database
        ? field.collated(database.collation())
        : field;
  }

  private void addIfAbsent(Descriptor object) {
    if (find(object.id()) == null) {
      add(object);
    }
  }

  private void add(Descriptor object) {
    Placed placed = new Placed(object, databaseOf(object));
    byId = byId.with(object.id(), placed);
    updateIndexes(placed, object);
  }

  private void remove(int id) {
    Placed placed = byId.find(id);
    if (placed != null) {
      byId = byId.with(id, null);
      updateIndexes(placed, null);
      if (placed.object() instanceof UserDefinedType type) {
        type.oids().forEach(oid -> types = types.with(oid, null));
      }
    }
  }

  private void updateIndexes(Placed placed, @Nullable Descriptor value) {
    visit(1);
    for (Lookup lookup : Lookup.values()) {
      for (int key : lookup.keys(placed.object(), placed.database())) {
        indexes.put(lookup, index(lookup).with(indexKey(key, placed.object().id()), value));
      }
    }
  }

  private LongTrie<Descriptor> index(Lookup lookup) {
    return indexes.getOrDefault(lookup, LongTrie.empty());
  }

  private static long indexKey(int key, int id) {
    return ((long) (key & Integer.MAX_VALUE) << Integer.SIZE) | Integer.toUnsignedLong(id);
  }
}
