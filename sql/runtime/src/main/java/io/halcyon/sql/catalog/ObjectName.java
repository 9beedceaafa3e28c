package io.halcyon.sql.catalog;

import java.util.ArrayList;
import java.util.List;

/// A name in its namespace.
///
/// @param within the id of a schema or a database; the negated id of a schema for functions, or of
///   a database for publications; or {@link #ROLES}, {@link #DATABASES} or {@link #TABLESPACES}
public record ObjectName(int within, String name) {
  static final int ROLES = -1;
  static final int DATABASES = -2;
  static final int TABLESPACES = -3;

  /// One namespace serves all databases, because a lookup sees only the objects of its own.
  static final int SUBSCRIPTIONS = -4;

  static int within(Descriptor object) {
    return switch (object) {
      case Relation relation -> relation.schema();
      case UserDefinedType type -> type.schema();
      case CollationDescriptor collation -> collation.schema();
      case CustomObject custom -> custom.namespace();
      case FunctionDescriptor function -> -function.schema();
      case RoleDescriptor _ -> ROLES;
      case DatabaseDescriptor _ -> DATABASES;
      case TablespaceDescriptor _ -> TABLESPACES;
      case SubscriptionDescriptor _ -> SUBSCRIPTIONS;
      case SchemaDescriptor schema -> schema.database();
      case PublicationDescriptor publication -> -publication.database();
    };
  }

  /// Returns the name of an object, followed by those of its indexes.
  public static List<ObjectName> of(Descriptor object) {
    int within = within(object);
    List<ObjectName> names = new ArrayList<>(List.of(new ObjectName(within, object.name())));
    if (object instanceof TableDescriptor table) {
      table.indexes().forEach(index -> names.add(new ObjectName(within, index.name())));
    }
    return names;
  }
}
