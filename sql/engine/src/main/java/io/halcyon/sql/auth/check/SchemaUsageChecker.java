package io.halcyon.sql.auth.check;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.ReferenceListener;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks `USAGE` on the schema of each object that a DDL statement names. The names in stored SQL
/// were checked for its author.
public record SchemaUsageChecker(CatalogSnapshot catalog, Supplier<PrivilegeChecker> user)
    implements ReferenceListener {
  @Override
  public void relation(RelationDescriptor relation, Position at) {
    if (relation.kind() != RelationDescriptor.Kind.VIRTUAL) {
      require(catalog.find((int) relation.id()), at);
    }
  }

  @Override
  public void type(SqlType type, Position at) {
    require(catalog.definerOf(type.declaredOid()), at);
  }

  @Override
  public void collation(Collation collation, Position at) {
    require(catalog.find(collation.oid()), at);
  }

  @Override
  public void function(Function function, Position at) {
    if (function.isOfUsers()) {
      require(catalog.find(function.id()), at);
    } else if (function.name().equals(function.result().name())) {
      // The constructors of a user-defined range have no descriptors.
      type(function.result(), at);
    }
  }

  @Override
  public void customObject(int id, Position at) {
    require(catalog.find(id), at);
  }

  private void require(@Nullable Descriptor named, Position at) {
    int schema =
        named == null || named instanceof CastDescriptor ? 0 : DdlPrivilegeChecker.schemaOf(named);
    if (schema != 0 && !at.stored()) {
      user.get().require(Privilege.USAGE, schema);
    }
  }
}
