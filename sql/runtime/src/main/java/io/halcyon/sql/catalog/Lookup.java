package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.List;

/// The secondary indexes of {@link CatalogObjects}, and the keys that an object has in each. Keys
/// that are hashes can collide, so callers check what they find.
enum Lookup {
  /// By database id; roles and databases are under {@link CatalogSnapshot#CLUSTER}.
  DATABASE,
  /// By the hash of a class with the object's database, and with {@link CatalogSnapshot#CLUSTER}.
  /// Relations are left out.
  KIND,
  /// By the hash of an {@link ObjectName}.
  NAME,
  /// Types and functions, by the hash of their database and their name.
  UNQUALIFIED_NAME,
  /// Functions, by the hash of their database and each of their {@link FunctionDescriptor#calls}.
  CALLED_NAME,
  /// Functions whose bodies are bound at each call, by the hash of their database and an empty
  /// name.
  UNBOUND_BODY,
  /// By the id or type OID of what the object is in or its descriptor has, except foreign keys.
  REFERENCE,
  /// Tables, by the tables that their foreign keys refer to.
  FOREIGN_KEY,
  /// By the ids of indexes and constraints, and by storage numbers.
  PART,
  /// Cached tables, all under 0.
  CACHED,
  /// Tables with row-level security or policies, by database id.
  SECURED,
  /// Tables with an index that queries must not read, all under 0.
  INVALID_INDEX,
  /// Tables that have left or joined a colocation group, all under 0.
  MOVED,
  /// Schemas, by the hash of each extension that is installed in them.
  EXTENSION,
  /// Roles, by the groups of which they are members or administrators.
  GROUP,
  /// Roles, by the owners whose future objects their default privileges concern.
  DEFAULT_PRIVILEGE;

  static int hash(int within, String name) {
    return name.hashCode() + within * 0x9E3779B9;
  }

  List<Integer> keys(Descriptor object, int database) {
    return switch (this) {
      case DATABASE -> List.of(database);
      case KIND ->
          object instanceof Relation
              ? List.of()
              : Lists.map(
                  List.of(database, CatalogSnapshot.CLUSTER),
                  within -> hash(within, object.getClass().getName()));
      case NAME -> Lists.map(ObjectName.of(object), each -> hash(each.within(), each.name()));
      case UNQUALIFIED_NAME ->
          object instanceof UserDefinedType || object instanceof FunctionDescriptor
              ? List.of(hash(database, object.name()))
              : List.of();
      case CALLED_NAME ->
          object instanceof FunctionDescriptor function
              ? function.calls().stream().map(name -> hash(database, name)).toList()
              : List.of();
      case UNBOUND_BODY ->
          object instanceof FunctionDescriptor function && !function.bound()
              ? List.of(hash(database, ""))
              : List.of();
      case REFERENCE -> references(object);
      case FOREIGN_KEY ->
          object instanceof TableDescriptor table
              ? Lists.map(table.foreignKeys(), ForeignKeyDescriptor::table)
              : List.of();
      case PART -> parts(object);
      case CACHED ->
          object instanceof TableDescriptor table && table.cached() ? List.of(0) : List.of();
      case SECURED ->
          object instanceof TableDescriptor table && !table.security().equals(RowSecurity.NONE)
              ? List.of(database)
              : List.of();
      case INVALID_INDEX ->
          object instanceof TableDescriptor table
                  && Lists.any(table.indexes(), index -> !index.isPublic())
              ? List.of(0)
              : List.of();
      case MOVED ->
          object instanceof TableDescriptor table && table.lastMove() != null
              ? List.of(0)
              : List.of();
      case EXTENSION ->
          object instanceof SchemaDescriptor schema
              ? Lists.map(schema.extensions(), name -> hash(0, name))
              : List.of();
      case GROUP -> object instanceof RoleDescriptor role ? role.groups() : List.of();
      case DEFAULT_PRIVILEGE ->
          object instanceof RoleDescriptor role
              ? role.defaults().stream().map(DefaultPrivilege::owner).distinct().toList()
              : List.of();
    };
  }

  private static List<Integer> references(Descriptor object) {
    List<Integer> ids = Dependencies.byId(object);
    for (int oid : Dependencies.userTypes(object)) {
      ids.add(oid);
      if (RowTypes.relation(oid) != 0) {
        ids.add(RowTypes.relation(oid));
      }
    }
    return ids;
  }

  private static List<Integer> parts(Descriptor object) {
    List<Integer> ids = new ArrayList<>();

    if (object instanceof TableDescriptor table) {
      ids.add(table.storage());
      table.triggers().forEach(trigger -> ids.add(trigger.id()));
      table.indexes().forEach(index -> ids.addAll(List.of(index.id(), index.storage())));
      table.checks().forEach(check -> ids.add(check.id()));
      table.foreignKeys().forEach(key -> ids.add(key.id()));
    } else if (object instanceof DomainDescriptor domain) {
      domain.checks().forEach(check -> ids.add(check.id()));
    } else if (object instanceof SequenceDescriptor sequence) {
      ids.add(sequence.position());
    }
    return Lists.filter(ids, id -> id != 0);
  }
}
