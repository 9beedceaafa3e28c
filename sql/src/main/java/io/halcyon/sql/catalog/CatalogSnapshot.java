package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.RelationDescriptor;
import io.halcyon.sql.catalog.RelationNames.Name;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// One version of the catalog: the {@link #whole} of it, or what is seen {@link #in} one database,
/// namely its own objects, the roles and the databases. Ids are the cluster's, so that the whole
/// needs no database to find something by one; its names of schemas are the first database's.
///
/// Immutable, but for what it works out when it is asked.
public final class CatalogSnapshot {
  /// First id of what users make, as in PostgreSQL.
  public static final int FIRST_USER_ID = 16_384;

  /// In the place of a database's id: all of them.
  public static final int CLUSTER = 0;

  private final long version;
  // Of the version as it was loaded, whatever has been put in since.
  final long storedBytes;
  private final int scope;
  private final NavigableMap<Integer, Descriptor> everything;
  private final NavigableMap<Integer, Descriptor> byId;
  private final Map<String, DatabaseDescriptor> databases = new LinkedHashMap<>();
  private final Map<String, SchemaDescriptor> schemas = new HashMap<>();
  private final Map<String, RoleDescriptor> roles = new LinkedHashMap<>();
  private final RelationNames names;
  private final Map<Name, OwnType> types;
  private final Map<Integer, SqlType> ownTypes;
  private final Map<Integer, RelationDescriptor> bound = new HashMap<>();
  private final Routines routines;
  // The same version in other scopes, as far as they were asked for; all of them share this.
  private final Map<Integer, CatalogSnapshot> scopes;

  /// Makes the whole.
  ///
  /// @param version counts the committed changes
  public CatalogSnapshot(long version, Collection<Descriptor> descriptors) {
    this(version, descriptors, 0);
  }

  CatalogSnapshot(long version, Collection<Descriptor> descriptors, long storedBytes) {
    this(
        version,
        storedBytes,
        completed(new TreeMap<>(), descriptors),
        CLUSTER,
        new ConcurrentHashMap<>());
  }

  private CatalogSnapshot(
      long version,
      long storedBytes,
      NavigableMap<Integer, Descriptor> everything,
      int scope,
      Map<Integer, CatalogSnapshot> scopes) {
    this.version = version;
    this.storedBytes = storedBytes;
    this.scope = scope;
    this.everything = everything;
    this.scopes = scopes;
    this.byId = new TreeMap<>(everything);
    this.names = new RelationNames();
    this.types = new HashMap<>();
    this.ownTypes = new HashMap<>();
    if (scope != CLUSTER) {
      byId.values().removeIf(object -> !isSeenIn(scope, object));
    }
    byId.values().forEach(this::fileEnum);
    byId.values().forEach(this::fileDomain);
    byId.values().forEach(this::fileComposite);
    byId.replaceAll((_, descriptor) -> resolved(descriptor));
    byId.values().forEach(names::add);
    byId.values().forEach(this::file);
    this.routines = new Routines(this, byId.values());
  }

  /// Takes over from an earlier one all but some objects, on none of which others' places or types
  /// depend.
  private CatalogSnapshot(
      long version,
      long storedBytes,
      NavigableMap<Integer, Descriptor> everything,
      CatalogSnapshot earlier,
      Set<Integer> changed) {
    this.version = version;
    this.storedBytes = storedBytes;
    this.scope = earlier.scope;
    this.everything = everything;
    this.scopes = new ConcurrentHashMap<>();
    this.byId = new TreeMap<>(earlier.byId);
    this.names = new RelationNames(earlier.names);
    this.types = earlier.types;
    this.ownTypes = earlier.ownTypes;
    changed.forEach(id -> names.remove(byId.remove(id)));
    for (int id : changed) {
      Descriptor now = everything.get(id);
      if (now != null && (scope == CLUSTER || isSeenIn(scope, now))) {
        byId.put(id, resolved(now));
        names.add(byId.get(id));
      }
    }
    byId.values().forEach(this::file);
    this.routines = new Routines(this, byId.values());
  }

  private Descriptor resolved(Descriptor object) {
    return object instanceof TableDescriptor table ? table.resolved(ownTypes::get) : object;
  }

  /// Puts objects in, and those that are there without being stored.
  private static NavigableMap<Integer, Descriptor> completed(
      NavigableMap<Integer, Descriptor> all, Collection<Descriptor> more) {
    more.forEach(object -> all.put(object.id(), object));
    List.of(
            DatabaseDescriptor.FIRST,
            RoleDescriptor.PUBLIC,
            RoleDescriptor.FIRST,
            RoleDescriptor.KEY_VALUE)
        .forEach(object -> all.putIfAbsent(object.id(), object));
    if (all.get(DatabaseDescriptor.FIRST_ID) instanceof DatabaseDescriptor first
        && first.impliesPublic()) {
      all.putIfAbsent(SchemaDescriptor.PUBLIC.id(), SchemaDescriptor.PUBLIC);
    }
    return all;
  }

  private boolean isSeenIn(int database, Descriptor object) {
    int own = databaseOf(object);
    return own == database || own == CLUSTER;
  }

  /// Returns the id of the database that an object is in; {@link #CLUSTER} for roles and databases.
  public int databaseOf(Descriptor object) {
    return switch (object) {
      case SchemaDescriptor schema -> schema.database();
      case Relation relation -> databaseOfSchema(relation.schema());
      case OwnType type -> databaseOfSchema(type.schema());
      case FunctionDescriptor function -> databaseOfSchema(function.schema());
      case RoleDescriptor _, DatabaseDescriptor _ -> CLUSTER;
    };
  }

  private int databaseOfSchema(int id) {
    return everything.get(id) instanceof SchemaDescriptor schema
        ? schema.database()
        : DatabaseDescriptor.FIRST_ID;
  }

  /// Returns this version as the sessions of a database see it; the same object each time.
  ///
  /// @throws SqlError 3D000 if it has no such database
  public CatalogSnapshot in(int database) {
    if (database == scope) {
      return this;
    }
    if (database != CLUSTER && !(byId.get(database) instanceof DatabaseDescriptor)) {
      throw new SqlError(
              SqlState.INVALID_CATALOG_NAME,
              "database with OID %d does not exist".formatted(database))
          .withDetail("It has been dropped, or did not exist at the read timestamp.");
    }
    scopes.putIfAbsent(scope, this);
    return scopes.computeIfAbsent(
        database, _ -> new CatalogSnapshot(version, storedBytes, everything, database, scopes));
  }

  /// Returns this version with the objects of all databases.
  public CatalogSnapshot whole() {
    return in(CLUSTER);
  }

  /// Returns the database whose schemas names mean.
  public DatabaseDescriptor database() {
    return (DatabaseDescriptor) Objects.requireNonNull(byId.get(databaseId()));
  }

  private int databaseId() {
    return scope == CLUSTER ? DatabaseDescriptor.FIRST_ID : scope;
  }

  /// Returns the database of a name; null if there is none.
  public @Nullable DatabaseDescriptor database(String name) {
    return name.equals(DatabaseDescriptor.MAINTENANCE_NAME)
        ? whole().database()
        : databases.get(name);
  }

  /// Returns the database of a name.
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
    return Collections.unmodifiableCollection(databases.values());
  }

  private void fileEnum(Descriptor descriptor) {
    if (descriptor instanceof EnumDescriptor listed) {
      file(listed, listed.type());
    }
  }

  private void fileDomain(Descriptor descriptor) {
    if (descriptor instanceof DomainDescriptor domain) {
      types.put(new Name(domain.schema(), domain.name()), domain);
      SqlType type = domain.type(type(domain.type()), schemaName(domain.schema()));
      ownTypes.put(domain.id(), type);
      SqlType array = DomainDescriptor.arrayOf(type);
      if (array != null) {
        ownTypes.put(array.declaredOid(), array);
      }
    }
  }

  /// Files the types of its fields first, which may have been made later.
  private void fileComposite(@Nullable Descriptor descriptor) {
    if (descriptor instanceof CompositeDescriptor composite
        && !ownTypes.containsKey(composite.id())) {
      for (CompositeDescriptor.Attribute attribute : composite.attributes()) {
        if (findType(attribute.type()) == null) {
          // That of an array follows that of its elements.
          fileComposite(byId.getOrDefault(attribute.type(), byId.get(attribute.type() - 1)));
        }
      }
      file(composite, composite.type(this::type));
    }
  }

  private void file(OwnType own, SqlType type) {
    types.put(new Name(own.schema(), own.name()), own);
    ownTypes.put(type.oid(), type);
    ownTypes.put(type.arrayOid(), Objects.requireNonNull(Types.arrayOf(type)));
  }

  private void file(Descriptor descriptor) {
    if (descriptor instanceof DatabaseDescriptor database) {
      databases.put(database.name(), database);
    }
    if (descriptor instanceof SchemaDescriptor schema && isSeenIn(databaseId(), schema)) {
      schemas.put(schema.name(), schema);
    }
    if (descriptor instanceof RoleDescriptor role) {
      roles.put(role.name(), role);
    }
  }

  public long version() {
    return version;
  }

  /// Returns the same version with objects put in, new or in the place of others, and some gone.
  public CatalogSnapshot with(Collection<Descriptor> written, Collection<Integer> removed) {
    return changed(version, storedBytes, written, removed);
  }

  /// Returns the whole of the version after this one.
  CatalogSnapshot next(Collection<Descriptor> written, Collection<Integer> removed, long bytes) {
    return whole().changed(version + 1, bytes, written, removed);
  }

  private CatalogSnapshot changed(
      long newVersion, long bytes, Collection<Descriptor> written, Collection<Integer> removed) {
    NavigableMap<Integer, Descriptor> all = new TreeMap<>(everything);
    removed.forEach(all::remove);
    completed(all, written);
    Set<Integer> ids = new HashSet<>(removed);
    written.forEach(object -> ids.add(object.id()));
    return names.anyTwice()
            || Lists.any(ids, id -> bearsOnOthers(everything.get(id)) || bearsOnOthers(all.get(id)))
        ? new CatalogSnapshot(newVersion, bytes, all, scope, new ConcurrentHashMap<>())
        : new CatalogSnapshot(newVersion, bytes, all, this, ids);
  }

  private static boolean bearsOnOthers(@Nullable Descriptor object) {
    return object instanceof OwnType
        || object instanceof SchemaDescriptor
        || object instanceof DatabaseDescriptor;
  }

  /// Returns whether a name in a schema is that of several relations or indexes.
  public boolean hasNameTwice() {
    return names.anyTwice();
  }

  /// Returns whether a table or an index is stored under a number.
  public boolean leadsTo(int storage) {
    return all().stream()
        .anyMatch(descriptor ->
            descriptor instanceof TableDescriptor table
                && (table.storage() == storage
                    || table.indexes().stream().anyMatch(i -> i.storage() == storage)));
  }

  /// Returns all objects that are seen, by id.
  public Collection<Descriptor> all() {
    return byId.values();
  }

  public @Nullable Descriptor find(int id) {
    return byId.get(id);
  }

  public Routines routines() {
    return routines;
  }

  public @Nullable SchemaDescriptor schema(String name) {
    return schemas.get(name);
  }

  public @Nullable RoleDescriptor role(String name) {
    return roles.get(name);
  }

  /// Returns the role whose rights everybody has.
  public RoleDescriptor everybody() {
    return roles.getOrDefault(RoleDescriptor.PUBLIC.name(), RoleDescriptor.PUBLIC);
  }

  /// Returns all roles, {@link #everybody} among them.
  public Collection<RoleDescriptor> roles() {
    return Collections.unmodifiableCollection(roles.values());
  }

  /// Returns the owner of an object. What nobody owns is the first role's.
  public RoleDescriptor owner(int object) {
    for (RoleDescriptor role : roles.values()) {
      if (role.owns().contains(object)) {
        return role;
      }
    }
    return (RoleDescriptor) Objects.requireNonNull(find(RoleDescriptor.FIRST.id()));
  }

  /// Returns the name of a schema that is there.
  public String schemaName(int id) {
    return byId.get(id) instanceof SchemaDescriptor schema ? schema.name() : "?";
  }

  public @Nullable Relation relation(int schema, String name) {
    return names.relation(new Name(schema, name));
  }

  /// Returns the table that has an index of a name.
  public @Nullable TableDescriptor tableOfIndex(int schema, String name) {
    return names.tableOfIndex(new Name(schema, name));
  }

  /// Returns the type of a name that users have made; null if there is none.
  public @Nullable OwnType ownType(int schema, String name) {
    return types.get(new Name(schema, name));
  }

  /// Returns the tables with columns of a type, or of what is made of it.
  public List<TableDescriptor> having(OwnType type) {
    List<TableDescriptor> having = new ArrayList<>();
    for (Descriptor other : all()) {
      if (other instanceof TableDescriptor table && table.columns().stream().anyMatch(type::isOf)) {
        having.add(table);
      }
    }
    return having;
  }

  /// Returns a type, built in or not; null if there is none of that OID.
  public @Nullable SqlType findType(int oid) {
    if (RowTypes.relation(oid) != 0) {
      return RowTypes.find(oid, this);
    }
    SqlType builtIn = Types.find(oid);
    return builtIn == null ? ownTypes.get(oid) : builtIn;
  }

  /// Returns a type that is there.
  public SqlType type(int oid) {
    return Objects.requireNonNull(findType(oid), () -> "no type " + oid);
  }

  /// Returns a table that is there.
  public TableDescriptor table(int id) {
    if (byId.get(id) instanceof TableDescriptor table) {
      return table;
    }
    throw new IllegalArgumentException("no table " + id);
  }

  /// Returns the tables that have policies, or have row-level security without any.
  public List<TableDescriptor> secured() {
    List<TableDescriptor> secured = new ArrayList<>();
    for (Descriptor other : all()) {
      if (other instanceof TableDescriptor table && !table.security().equals(RowSecurity.NONE)) {
        secured.add(table);
      }
    }
    return secured;
  }

  /// Returns the sequences that belong to columns of a table.
  public List<SequenceDescriptor> sequencesOf(int table) {
    List<SequenceDescriptor> owned = new ArrayList<>();
    for (Descriptor other : all()) {
      if (other instanceof SequenceDescriptor sequence && sequence.ownerTable() == table) {
        owned.add(sequence);
      }
    }
    return owned;
  }

  /// Returns whether a table of this catalog is the same in a later one.
  public boolean sameTable(int id, CatalogSnapshot later) {
    return version == later.version || table(id).equals(later.find(id));
  }

  /// Returns the tables with foreign keys that refer to a table.
  public List<TableDescriptor> referring(int table) {
    return names.referring(table);
  }

  /// Returns the tables that foreign keys may lead to when the rows of one change, itself included.
  public Set<Integer> reachedFrom(int table) {
    Set<Integer> reached = new TreeSet<>();
    Set<Integer> changing = new HashSet<>(Set.of(table));
    Deque<Integer> left = new ArrayDeque<>(changing);
    for (Integer id = left.poll(); id != null; id = left.poll()) {
      table(id).foreignKeys().forEach(key -> reached.add(key.table()));
      referring(id).stream().map(TableDescriptor::id).filter(changing::add).forEach(left::add);
    }
    reached.addAll(changing);
    return reached;
  }

  /// Returns whether a name is taken in a schema, by a relation, an index or a composite type.
  public boolean taken(int schema, String name) {
    Name wanted = new Name(schema, name);
    return names.has(wanted) || types.get(wanted) instanceof CompositeDescriptor;
  }

  /// Returns a relation as the binder sees it.
  public synchronized RelationDescriptor described(Relation relation) {
    return switch (relation) {
      case TableDescriptor table ->
          bound.computeIfAbsent(table.id(), _ -> table.relation(schemaName(table.schema())));
      case ViewDescriptor view -> bound.computeIfAbsent(view.id(), _ -> view.relation(this));
      case SequenceDescriptor sequence -> sequence.relation(this);
    };
  }

  /// Returns a type of an earlier catalog with the labels or fields that it has in this one, if
  /// any. Values of enums that are held stay what they are, since places never change.
  public SqlType current(SqlType type) {
    SqlType now = type.isAlterable() ? findType(type.oid()) : null;
    return now == null ? type : now.declaredAs(type.domain());
  }
}
