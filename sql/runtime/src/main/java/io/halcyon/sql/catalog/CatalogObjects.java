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

  /// @param definition id of the {@link UserDefinedType} that defines the type or its element type
  record ResolvedType(SqlType type, int definition) {}

  private IdMap<CatalogEntry> byId;
  private IdMap<ResolvedType> types;
  // Keys: lookup key (31 bits) | object id (32 bits).
  private final Map<Lookup, LongTrie<CatalogEntry>> indexes = new EnumMap<>(Lookup.class);
  // Keys: object id (31 bits) | role id (32 bits). Values: the bytes of the role's grant.
  private LongTrie<Integer> grants = LongTrie.empty();
  private CatalogUsage usage = CatalogUsage.EMPTY;
  private final LongAdder visited;
  private volatile ReferenceIndex references = ReferenceIndex.EMPTY;

  private CatalogObjects(IdMap<CatalogEntry> byId, IdMap<ResolvedType> types, LongAdder visited) {
    this.byId = byId;
    this.types = types;
    this.visited = visited;
  }

  /// Returns a version that lacks even the built-in objects, which {@link #with} adds.
  static CatalogObjects empty() {
    return new CatalogObjects(IdMap.empty(), IdMap.empty(), new LongAdder());
  }

  @Nullable CatalogEntry entry(int id) {
    return byId.find(id);
  }

  private @Nullable Descriptor find(int id) {
    CatalogEntry entry = byId.find(id);
    return entry == null ? null : entry.object();
  }

  CatalogUsage usage() {
    return usage;
  }

  /// Returns the estimated memory of an object and the grants on it; 0 if it does not exist.
  private long bytesOf(int id) {
    CatalogEntry entry = byId.find(id);
    if (entry == null) {
      return 0;
    }
    long[] sum = {entry.bytes};
    grantsOn(id).forEach((_, bytes) -> sum[0] += bytes);
    return sum[0];
  }

  /// Returns the roles that own an object or have any other {@link Grant} on it, by id.
  List<RoleDescriptor> grantees(int object) {
    List<RoleDescriptor> roles = new ArrayList<>();
    grantsOn(object)
        .forEach((key, _) -> roles.add((RoleDescriptor) Objects.requireNonNull(find((int) key))));
    visit(roles.size());
    return roles;
  }

  private LongTrie<Integer> grantsOn(int object) {
    return grants.subtree(indexKey(object, 0), Integer.SIZE);
  }

  @Nullable ResolvedType type(int oid) {
    return types.find(oid);
  }

  /// Returns the objects under a key, sorted by id.
  List<CatalogEntry> entries(Lookup lookup, int key) {
    LongTrie<CatalogEntry> found = index(lookup).subtree(indexKey(key, 0), Integer.SIZE);
    List<CatalogEntry> entries = new ArrayList<>(found.size());
    found.forEach((_, entry) -> entries.add(entry));
    visit(entries.size());
    return entries;
  }

  private List<Descriptor> lookUp(Lookup lookup, int key) {
    return CatalogEntry.objects(entries(lookup, key));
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
  ///
  /// @param packed the {@link PackedTable} of those written tables that have one, by id
  CatalogObjects with(
      Collection<Descriptor> written, Collection<Integer> removed, Map<Integer, byte[]> packed) {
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
    next.addAll(pending.values(), packed);
    next.references = referencesAfter(written, removed);
    next.deriveGrantsAndUsage(this);
    return next;
  }

  private void deriveGrantsAndUsage(CatalogObjects before) {
    List<Integer> changed = byId.diff(before.byId);
    Set<Integer> resized = new HashSet<>(changed);
    grants = before.grants;
    for (int id : changed) {
      RoleDescriptor old = before.role(id);
      RoleDescriptor now = role(id);
      if (old != null || now != null) {
        DescriptorDiff role = new DescriptorDiff(old, now);
        RoleDescriptor after = role.newRole();
        for (int object : role.oldRole().objectsDifferingIn(after)) {
          grants = grants.with(indexKey(object, id), CatalogUsage.bytesOf(after.grantOn(object)));
          resized.add(object);
        }
      }
    }
    usage = before.usage;
    for (int id : resized) {
      CatalogEntry old = before.entry(id);
      CatalogEntry now = entry(id);
      usage = old == null ? usage : usage.minus(old, before.bytesOf(id));
      usage = now == null ? usage : usage.plus(now, bytesOf(id));
    }
  }

  /// Decodes no table.
  private @Nullable RoleDescriptor role(int id) {
    CatalogEntry entry = byId.find(id);
    return entry != null
            && entry.database == CatalogSnapshot.CLUSTER
            && entry.object() instanceof RoleDescriptor role
        ? role
        : null;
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

  private void addAll(Collection<Descriptor> objects, Map<Integer, byte[]> packed) {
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
      if (object instanceof TableDescriptor table) {
        Map<Integer, SqlType> used = new HashMap<>();
        TableDescriptor resolved =
            table.resolved(oid -> used.computeIfAbsent(oid, resolution::find));
        add(resolved, used, packed.get(table.id()));
      } else if (inSchema.test(object)) {
        add(object);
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
    add(object, Map.of(), null);
  }

  private void add(Descriptor object, Map<Integer, SqlType> used, byte @Nullable [] packed) {
    int database = databaseOf(object);
    Map<Lookup, List<Integer>> keys = keys(object, database);
    int indexEntries = 1 + keys.values().stream().mapToInt(List::size).sum();
    CatalogEntry entry = new CatalogEntry(object, database, indexEntries, used, packed);
    byId = byId.with(object.id(), entry);
    updateIndexes(object.id(), keys, entry);
  }

  private void remove(int id) {
    CatalogEntry entry = byId.find(id);
    if (entry != null) {
      Descriptor object = entry.object();
      byId = byId.with(id, null);
      updateIndexes(id, keys(object, entry.database), null);
      if (object instanceof UserDefinedType type) {
        type.oids().forEach(oid -> types = types.with(oid, null));
      }
    }
  }

  private static Map<Lookup, List<Integer>> keys(Descriptor object, int database) {
    Map<Lookup, List<Integer>> keys = new EnumMap<>(Lookup.class);
    for (Lookup lookup : Lookup.values()) {
      keys.put(lookup, lookup.keys(object, database));
    }
    return keys;
  }

  private void updateIndexes(
      int id, Map<Lookup, List<Integer>> keys, @Nullable CatalogEntry value) {
    visit(1);
    keys.forEach((lookup, own) ->
        own.forEach(key -> indexes.put(lookup, index(lookup).with(indexKey(key, id), value))));
  }

  private LongTrie<CatalogEntry> index(Lookup lookup) {
    return indexes.getOrDefault(lookup, LongTrie.empty());
  }

  private static long indexKey(int key, int id) {
    return ((long) (key & Integer.MAX_VALUE) << Integer.SIZE) | Integer.toUnsignedLong(id);
  }
}
