package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One version of the catalog: either the {@link #whole} catalog, or the part visible {@link #in}
/// one database (its own objects, the roles and the databases). Ids are cluster-wide, so a lookup
/// by id in the whole catalog needs no database. There, schema names resolve in the first database.
///
/// Versions and scopes share their {@link CatalogObjects}, so the cost of deriving one is
/// proportional to the change.
///
/// Immutable, except for lazily computed caches.
public final class CatalogSnapshot {
  /// The first id of user-created objects, as in PostgreSQL.
  public static final int FIRST_USER_ID = 16_384;

  /// The database id that stands for all databases.
  public static final int CLUSTER = 0;

  private final long version;
  private final int scope;
  private final CatalogObjects objects;
  private volatile @Nullable List<Descriptor> all;
  private volatile @Nullable List<RoleDescriptor> roles;
  private volatile @Nullable CustomObjects customObjects;
  private final Map<Integer, RelationDescriptor> views = new HashMap<>();
  private final Routines routines;
  private final PartitionTrees partitions;
  private final Publications publications;
  // Caches this version's snapshots for other scopes. All of them share the map.
  private final Map<Integer, CatalogSnapshot> scopes;
  private final @Nullable CatalogSnapshot present;

  /// Creates a snapshot of the whole catalog.
  ///
  /// @param version counts the committed changes
  public CatalogSnapshot(long version, Collection<Descriptor> descriptors) {
    this(version, CatalogObjects.empty().with(descriptors, List.of(), Map.of()));
  }

  CatalogSnapshot(long version, CatalogObjects objects) {
    this(version, objects, CLUSTER, new ConcurrentHashMap<>(), null);
  }

  private CatalogSnapshot(
      long version,
      CatalogObjects objects,
      int scope,
      Map<Integer, CatalogSnapshot> scopes,
      @Nullable CatalogSnapshot present) {
    this.version = version;
    this.scope = scope;
    this.objects = objects;
    this.scopes = scopes;
    this.present = present;
    this.routines = new Routines(this);
    this.partitions = new PartitionTrees(this);
    this.publications = new Publications(this);
  }

  /// Returns the id of the database that an object is in; {@link #CLUSTER} for roles and databases.
  public int databaseOf(Descriptor object) {
    return objects.databaseOf(object);
  }

  /// Returns this version as the sessions of a database see it; the same object each time.
  ///
  /// @throws SqlError 3D000 if it has no such database
  public CatalogSnapshot in(int database) {
    if (database == scope) {
      return this;
    }
    if (database != CLUSTER && !(find(database) instanceof DatabaseDescriptor)) {
      throw new SqlError(
              SqlState.INVALID_CATALOG_NAME,
              "database with OID %d does not exist".formatted(database))
          .withDetail("It has been dropped, or did not exist at the read timestamp.");
    }
    scopes.putIfAbsent(scope, this);
    return scopes.computeIfAbsent(
        database, _ -> new CatalogSnapshot(version, objects, database, scopes, present));
  }

  /// Returns this version for a read of the past, which the privileges of a later one limit too.
  public CatalogSnapshot asPastOf(CatalogSnapshot later) {
    return new CatalogSnapshot(version, objects, scope, new ConcurrentHashMap<>(), later);
  }

  /// Returns the later version of {@link #asPastOf}, in the same scope; null if there is none.
  public @Nullable CatalogSnapshot present() {
    return present == null ? null : present.in(scope);
  }

  /// Returns this version with the objects of all databases.
  public CatalogSnapshot whole() {
    return in(CLUSTER);
  }

  /// Returns the database in which schema names resolve.
  public DatabaseDescriptor database() {
    return (DatabaseDescriptor) Objects.requireNonNull(find(databaseId()));
  }

  private int databaseId() {
    return scope == CLUSTER ? DatabaseDescriptor.FIRST_ID : scope;
  }

  /// Returns the database with this name, or null.
  public @Nullable DatabaseDescriptor database(String name) {
    return name.equals(DatabaseDescriptor.MAINTENANCE_NAME)
        ? whole().database()
        : named(DatabaseDescriptor.class, ObjectName.DATABASES, name);
  }

  /// Returns the database with this name.
  ///
  /// @throws SqlError 3D000 if there is none
  public DatabaseDescriptor requireDatabase(String name) {
    DatabaseDescriptor found = database(name);
    if (found == null) {
      throw DatabaseDescriptor.missing(name);
    }
    return found;
  }

  /// Returns the database that a relation's name begins with; if it names none, {@link
  /// #database()}.
  ///
  /// @throws SqlError 3D000 if there is no such database
  public DatabaseDescriptor databaseNamedIn(List<String> name) {
    return name.size() == 3 ? requireDatabase(name.getFirst()) : database();
  }

  public Collection<DatabaseDescriptor> databases() {
    return ofKind(DatabaseDescriptor.class, CLUSTER);
  }

  public long version() {
    return version;
  }

  /// Returns the same version with objects added, replaced or removed.
  public CatalogSnapshot with(Collection<Descriptor> written, Collection<Integer> removed) {
    return at(version, written, removed);
  }

  /// Like {@link #with}, but returns another committed version.
  public CatalogSnapshot at(
      long newVersion, Collection<Descriptor> written, Collection<Integer> removed) {
    return new CatalogSnapshot(
        newVersion,
        objects.with(written, removed, Map.of()),
        scope,
        new ConcurrentHashMap<>(),
        present);
  }

  /// Returns the ids of all objects, in any database, that may differ in another version.
  public List<Integer> changedIds(CatalogSnapshot other) {
    return objects.diff(other.objects);
  }

  /// Returns how many objects this version and those that share objects with it have indexed,
  /// compared or listed: a measure of work that does not depend on the machine.
  public long objectsVisited() {
    return objects.visited();
  }

  /// Returns the visible objects under a key, by id.
  List<Descriptor> lookUp(Lookup lookup, int key) {
    List<CatalogEntry> found = objects.entries(lookup, key);
    found.removeIf(entry -> !isVisible(entry));
    return CatalogEntry.objects(found);
  }

  private boolean isVisible(CatalogEntry entry) {
    return scope == CLUSTER || entry.database == scope || entry.database == CLUSTER;
  }

  /// Returns whether an object is visible, without decoding it.
  public boolean has(int id) {
    CatalogEntry entry = objects.entry(id);
    return entry != null && isVisible(entry);
  }

  boolean isShared(int id) {
    CatalogEntry entry = objects.entry(id);
    return entry != null && entry.database == CLUSTER;
  }

  public CatalogUsage usage() {
    return objects.usage();
  }

  /// Returns the estimated memory of an object in any database, without the grants on it.
  public long bytesOf(int id) {
    CatalogEntry entry = objects.entry(id);
    return entry == null ? 0 : entry.bytes;
  }

  /// Returns the ids of the databases whose objects are visible.
  List<Integer> visibleDatabases() {
    return scope == CLUSTER ? databases().stream().map(Descriptor::id).toList() : List.of(scope);
  }

  /// Returns the visible schemas, functions or types of a class, by id.
  public <D extends Descriptor> List<D> ofKind(Class<D> kind) {
    return ofKind(kind, scope);
  }

  <D> List<D> ofKind(Class<D> kind, int database) {
    return only(kind, lookUp(Lookup.KIND, Lookup.hash(database, kind.getName())));
  }

  boolean hasFunctions() {
    return objects.hasAny(Lookup.KIND, Lookup.hash(scope, FunctionDescriptor.class.getName()));
  }

  static <D> List<D> only(Class<D> kind, List<Descriptor> found) {
    return Lists.map(Lists.filter(found, kind::isInstance), kind::cast);
  }

  /// Returns the objects that have this name or have an index with this name, by id.
  public List<Descriptor> holders(ObjectName name) {
    return Lists.filter(
        lookUp(Lookup.NAME, Lookup.hash(name.within(), name.name())),
        object -> ObjectName.of(object).contains(name));
  }

  /// Old releases allowed two objects with the same name; the newer one wins.
  private <D> @Nullable D named(Class<D> kind, int within, String name) {
    for (Descriptor object : lookUp(Lookup.NAME, Lookup.hash(within, name)).reversed()) {
      if (kind.isInstance(object)
          && object.name().equals(name)
          && ObjectName.within(object) == within) {
        return kind.cast(object);
      }
    }
    return null;
  }

  /// Returns the relations of a schema that have this name or have an index with this name.
  public List<Descriptor> relationsNamed(int schema, String name) {
    return Lists.filter(holders(new ObjectName(schema, name)), Relation.class::isInstance);
  }

  /// Returns the relations, types and functions of a schema, by id.
  public List<Descriptor> inSchema(int schema) {
    return Lists.filter(
        lookUp(Lookup.REFERENCE, schema), object -> Math.abs(ObjectName.within(object)) == schema);
  }

  /// Returns the session's temporary schema, if it has one, and the objects in it.
  public List<Descriptor> temporary() {
    int schema = SchemaDescriptor.TEMPORARY.id();
    return Stream.concat(Stream.ofNullable(find(schema)), inSchema(schema).stream()).toList();
  }

  /// Returns the objects that may have an index, constraint or storage id with this id.
  public List<Descriptor> withPart(int id) {
    return lookUp(Lookup.PART, id);
  }

  /// See {@link Dependents#of}; empty if there is no such object.
  public List<Descriptor> dependents(int id) {
    Descriptor object = find(id);
    return object == null ? List.of() : new Dependents(this).of(object);
  }

  /// Returns whether a table or an index uses this storage id.
  public boolean usesStorageId(int storage) {
    return withPart(storage).stream()
        .anyMatch(descriptor ->
            descriptor instanceof TableDescriptor table
                && (table.storage() == storage
                    || table.indexes().stream().anyMatch(i -> i.storage() == storage)));
  }

  /// Returns all visible objects, by id. Not for DDL, whose cost must not grow with their number.
  public Collection<Descriptor> all() {
    List<Descriptor> known = all;
    if (known == null) {
      known =
          CatalogEntry.objects(
              Stream.concat(Stream.of(CLUSTER), visibleDatabases().stream())
                  .flatMap(database -> objects.entries(Lookup.DATABASE, database).stream())
                  .sorted(Comparator.comparingInt(entry -> entry.id))
                  .toList());
      all = known;
    }
    objects.visit(known.size());
    return known;
  }

  public @Nullable Descriptor find(int id) {
    CatalogEntry entry = objects.entry(id);
    return entry != null && isVisible(entry) ? entry.object() : null;
  }

  public Routines routines() {
    return routines;
  }

  public CustomObjects customObjects() {
    CustomObjects known = customObjects;
    if (known == null) {
      known = new CustomObjects(this);
      customObjects = known;
    }
    return known;
  }

  public References references() {
    return new References(this, objects);
  }

  public CatalogLookups lookups() {
    return new CatalogLookups(this);
  }

  public Tablespaces tablespaces() {
    return new Tablespaces(this);
  }

  public Publications publications() {
    return publications;
  }

  public PartitionTrees partitions() {
    return partitions;
  }

  public @Nullable SchemaDescriptor schema(String name) {
    return named(SchemaDescriptor.class, databaseId(), name);
  }

  public @Nullable RoleDescriptor role(String name) {
    return named(RoleDescriptor.class, ObjectName.ROLES, name);
  }

  /// Returns the role `PUBLIC`, whose privileges all roles have.
  public RoleDescriptor publicRole() {
    return Objects.requireNonNullElse(role(RoleDescriptor.PUBLIC.name()), RoleDescriptor.PUBLIC);
  }

  /// Returns all roles, including {@link #publicRole}.
  public Collection<RoleDescriptor> roles() {
    List<RoleDescriptor> known = roles;
    if (known == null) {
      known = List.copyOf(ofKind(RoleDescriptor.class, CLUSTER));
      roles = known;
    }
    return known;
  }

  /// Returns a role with its grants on an object. The stored role does not list grants on temporary
  /// objects, so the result must not be stored.
  public RoleDescriptor grantee(RoleDescriptor role, int object) {
    SchemaDescriptor schema = temporarySchemaOf(object);
    if (schema == null) {
      return role;
    }
    for (Grant grant : schema.accessTo(object).grants()) {
      if (grant.role() == role.id()) {
        return role.with(grant);
      }
    }
    return role.with(Grant.none(role.id(), object));
  }

  /// Returns the roles that have a {@link Grant} on an object as its {@linkplain #grantee
  /// grantees}, by id.
  public List<RoleDescriptor> grantees(int object) {
    SchemaDescriptor temporary = temporarySchemaOf(object);
    return temporary == null
        ? objects.grantees(object)
        : temporary.accessTo(object).grants().stream()
            .sorted(Comparator.comparingInt(Grant::role))
            .flatMap(grant -> Stream.ofNullable(find(grant.role())))
            .map(role -> grantee((RoleDescriptor) role, object))
            .toList();
  }

  /// Returns the temporary schema if a relation or function is in it; else null.
  public @Nullable SchemaDescriptor temporarySchemaOf(int object) {
    return find(SchemaDescriptor.TEMPORARY.id()) instanceof SchemaDescriptor schema
            && object != schema.id()
            && SchemaDescriptor.isTemporary(find(object))
        ? schema
        : null;
  }

  /// Returns the owner of an object, as a {@linkplain #grantee grantee}.
  ///
  /// The first role's ownership of stored objects is not recorded, so it owns every object that no
  /// other role lists. A temporary object whose owner has been dropped belongs to {@link
  /// #publicRole}.
  public RoleDescriptor owner(int object) {
    for (RoleDescriptor role : grantees(object)) {
      if (role.owns().contains(object)) {
        return role;
      }
    }
    return temporarySchemaOf(object) != null
        ? publicRole()
        : (RoleDescriptor) Objects.requireNonNull(find(RoleDescriptor.FIRST.id()));
  }

  /// Returns the role that a function runs as when a table calls it on behalf of its owner.
  ///
  /// Releases up to 0.2.0 recorded no owner for an individually restored table, so such a table is
  /// indistinguishable from a table of the first role. A table without a recorded owner therefore
  /// lends no privileges to a non-superuser's function, which runs as its own owner.
  public RoleDescriptor callerFor(int table, int function) {
    RoleDescriptor owner = owner(table);
    if (owner.id() != RoleDescriptor.FIRST.id() || owner.owns().contains(table)) {
      return owner;
    }
    RoleDescriptor author = owner(function);
    return author.is(RoleDescriptor.Attribute.SUPERUSER) ? owner : author;
  }

  /// Returns the name of an existing schema.
  public String schemaName(int id) {
    return find(id) instanceof SchemaDescriptor schema ? schema.name() : "?";
  }

  public @Nullable Relation relation(int schema, String name) {
    return named(Relation.class, schema, name);
  }

  /// Returns the table that has an index with this name.
  public @Nullable TableDescriptor tableOfIndex(int schema, String name) {
    for (Descriptor object : relationsNamed(schema, name).reversed()) {
      if (object instanceof TableDescriptor table && table.index(name) != null) {
        return table;
      }
    }
    return null;
  }

  /// Returns the user-defined type with this name, or null.
  public @Nullable UserDefinedType userType(int schema, String name) {
    return named(UserDefinedType.class, schema, name);
  }

  public @Nullable CollationDescriptor collation(int schema, String name) {
    return named(CollationDescriptor.class, schema, name);
  }

  /// See {@link TypeUsers#tables}.
  public List<TableDescriptor> tablesUsing(Descriptor type) {
    return new TypeUsers(this).tables(type);
  }

  /// Returns the built-in or user-defined type with this OID, or null.
  public @Nullable SqlType findType(int oid) {
    if (RowTypes.relation(oid) != 0) {
      return RowTypes.find(oid, this);
    }
    SqlType builtIn = DomainDescriptor.builtIn(oid);
    CatalogObjects.ResolvedType own = builtIn == null ? objects.type(oid) : null;
    return own == null || find(own.definition()) == null ? builtIn : own.type();
  }

  /// Returns the user-defined type that has this OID or whose array type has it, or null.
  public @Nullable UserDefinedType definitionOf(int oid) {
    CatalogObjects.ResolvedType own = objects.type(oid);
    return own == null ? null : (UserDefinedType) find(own.definition());
  }

  /// Returns the object that has the owner and privileges of a type or of its array type: a
  /// user-defined type, or the relation of a row type. Returns null for any other OID.
  public @Nullable Descriptor definerOf(int oid) {
    int relation = RowTypes.relation(oid);
    return relation == 0 ? definitionOf(oid) : find(relation);
  }

  /// Returns the objects that an index by database and name has under a name, and perhaps others.
  List<Descriptor> lookUp(Lookup lookup, String name) {
    List<Descriptor> found = new ArrayList<>();
    visibleDatabases()
        .forEach(database -> found.addAll(lookUp(lookup, Lookup.hash(database, name))));
    return found;
  }

  /// Returns a type that must exist.
  public SqlType type(int oid) {
    return Objects.requireNonNull(findType(oid), () -> "no type " + oid);
  }

  /// Returns a table that must exist.
  public TableDescriptor table(int id) {
    if (find(id) instanceof TableDescriptor table) {
      return table;
    }
    throw new IllegalArgumentException("no table " + id);
  }

  /// Returns whether any database has a cached table.
  public boolean hasCachedTables() {
    return objects.hasAny(Lookup.CACHED, 0);
  }

  /// Returns the visible tables whose rows routers cache.
  public List<TableDescriptor> cachedTables() {
    return only(TableDescriptor.class, lookUp(Lookup.CACHED, 0));
  }

  /// Returns the tables that have policies, or have row-level security without any.
  public List<TableDescriptor> secured() {
    return visibleDatabases().stream()
        .flatMap(id -> only(TableDescriptor.class, lookUp(Lookup.SECURED, id)).stream())
        .toList();
  }

  /// Returns the sequences that belong to columns of a table.
  public List<SequenceDescriptor> sequencesOf(int table) {
    List<SequenceDescriptor> owned = new ArrayList<>();
    for (Descriptor other : lookUp(Lookup.REFERENCE, table)) {
      if (other instanceof SequenceDescriptor sequence && sequence.ownerTable() == table) {
        owned.add(sequence);
      }
    }
    return owned;
  }

  /// Returns whether a table is unchanged in a later snapshot.
  public boolean sameTable(int id, CatalogSnapshot later) {
    return version == later.version || table(id).equals(later.find(id));
  }

  /// Returns the tables with foreign keys that refer to a table.
  public List<TableDescriptor> referring(int table) {
    return only(TableDescriptor.class, lookUp(Lookup.FOREIGN_KEY, table));
  }

  /// Returns the tables that DML on a table may reach through foreign keys, including the table
  /// itself.
  public Set<Integer> reachedFrom(int table) {
    return lookups().reachedFrom(table);
  }

  /// Returns whether a name is taken in a schema, by a relation, an index or a composite type.
  public boolean isNameTaken(int schema, String name) {
    return Lists.any(
        holders(new ObjectName(schema, name)),
        each -> each instanceof Relation || each instanceof CompositeDescriptor);
  }

  /// Returns a relation as the binder sees it.
  public synchronized RelationDescriptor described(Relation relation) {
    return switch (relation) {
      case TableDescriptor table -> {
        CatalogEntry entry = objects.entry(table.id());
        String schema = schemaName(table.schema());
        yield entry != null && entry.object().equals(table)
            ? entry.described(schema)
            : table.relation(schema);
      }
      case ViewDescriptor view -> views.computeIfAbsent(view.id(), _ -> view.relation(this));
      case SequenceDescriptor sequence -> sequence.relation(this);
    };
  }

  /// Returns a type from an earlier snapshot with its labels or fields in this snapshot, if it
  /// still exists. Enum values in memory stay valid, because label positions never change.
  public SqlType current(SqlType type) {
    SqlType now = type.isAlterable() ? findType(type.oid()) : null;
    return now == null ? type : now.declaredAs(type.domain());
  }
}
