package io.halcyon.sql.catalog;

import java.util.List;
import java.util.function.Predicate;

/// Which of the users' objects may take a name from another operator or from an extension's object.
///
/// @param inBody whether the names are in a function's body
public record NameTrust(Predicate<Descriptor> objects, boolean inBody) {
  /// For SQL that no session is binding.
  static final NameTrust STORED =
      new NameTrust(object -> !(object instanceof OperatorDescriptor), false);

  /// Returns whether a name with this schema, or with none, may denote only trusted objects. A body
  /// that writes `public` may mean an extension that is not created. A statement must be able to
  /// name any object, or a superuser could not restore a dump.
  boolean appliesTo(List<String> schema) {
    return schema.isEmpty() || (inBody && schema.getLast().equals(SchemaDescriptor.PUBLIC_NAME));
  }
}
