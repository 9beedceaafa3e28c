package io.halcyon.sql.restore;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.EnumDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.lexer.QuotedName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The kind and qualified name of each object that an OID alias type can name in one database.
/// Unlike OIDs, they compare across clusters. Immutable.
final class ObjectIdentities {
  private final CatalogSnapshot catalog;
  private final Map<Integer, String> byId = new HashMap<>();
  private final Map<String, Integer> byIdentity = new HashMap<>();

  /// @param catalog scoped to the database
  ObjectIdentities(CatalogSnapshot catalog) {
    this.catalog = catalog;
    catalog.all().forEach(this::add);
    // A signature needs the identities of its types.
    for (FunctionDescriptor function : catalog.routines().all()) {
      put(
          function.id(),
          "function %s(%s)"
              .formatted(
                  named(function.schema(), function.name()),
                  String.join(", ", Lists.map(function.argumentTypes(), this::argument))));
    }
  }

  /// Returns the id of the relation or domain from which a type's OID is computed; else the OID.
  static int objectOf(int oid) {
    int relation = RowTypes.relation(oid);
    return relation != 0 ? relation : DomainDescriptor.idOf(oid);
  }

  @Nullable String identity(int id) {
    return byId.get(id);
  }

  @Nullable Integer id(String identity) {
    return byIdentity.get(identity);
  }

  private void add(Descriptor object) {
    switch (object) {
      case RoleDescriptor role -> put(role.id(), "role " + QuotedName.of(role.name()));
      case SchemaDescriptor schema -> put(schema.id(), "schema " + QuotedName.of(schema.name()));
      case CollationDescriptor collation ->
          put(collation.id(), "collation " + named(collation.schema(), collation.name()));
      case CustomObject custom ->
          put(
              custom.id(),
              catalog.find(custom.namespace()) instanceof SchemaDescriptor schema
                  ? custom.described(catalog) + " in schema " + QuotedName.of(schema.name())
                  : custom.described(catalog));
      case UserDefinedType type -> addType(type);
      case Relation relation -> addRelation(relation);
      default -> {}
    }
  }

  private void addRelation(Relation relation) {
    put(relation.id(), "relation " + named(relation.schema(), relation.name()));
    if (relation instanceof TableDescriptor table) {
      table
          .indexes()
          .forEach(index -> put(index.id(), "index " + named(table.schema(), index.name())));
    }
  }

  private void addType(UserDefinedType type) {
    String name = named(type.schema(), type.name());
    put(type.id(), (type instanceof DomainDescriptor ? "domain " : "type ") + name);
    switch (type) {
      case EnumDescriptor listed -> put(listed.arrayId(), "type " + name + "[]");
      case CompositeDescriptor composite -> {
        put(composite.arrayId(), "type " + name + "[]");
        put(composite.relationId(), "composite type " + name);
      }
      case RangeDescriptor range -> {
        for (int offset = 1; offset < RangeDescriptor.IDS; offset++) {
          if (range.id() + offset != range.multirangeId()) {
            put(range.id() + offset, "part %d of range type %s".formatted(offset, name));
          }
        }
      }
      default -> {}
    }
  }

  private String argument(int oid) {
    String own = byId.get(objectOf(oid));
    return own == null
        ? catalog.type(oid).name()
        : own + (objectOf(oid) != oid && catalog.type(oid).isArray() ? "[]" : "");
  }

  private String named(int schema, String name) {
    return QuotedName.joined(List.of(catalog.schemaName(schema), name));
  }

  private void put(int id, String identity) {
    byId.put(id, identity);
    byIdentity.put(identity, id);
  }
}
