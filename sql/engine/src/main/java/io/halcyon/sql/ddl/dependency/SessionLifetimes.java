package io.halcyon.sql.ddl.dependency;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps out of stored objects what lasts no longer than a session: temporary functions, which no
/// other session could call, and values of `tid`, which no backup or replica could keep. Stateless.
public final class SessionLifetimes {
  private SessionLifetimes() {}

  /// @throws SqlError 0A000
  public static void validate(List<DescriptorDiff> differences, CatalogSnapshot after) {
    boolean hasFunctions = Lists.any(after.temporary(), FunctionDescriptor.class::isInstance);
    for (DescriptorDiff change : differences) {
      Descriptor object = change.newDescriptor();
      if (object == null || SchemaDescriptor.isTemporary(object)) {
        continue;
      }
      if (storesTid(object) && !storesTid(change.oldDescriptor())) {
        throw SqlError.unsupported("type tid in \"%s\"".formatted(object.name()))
            .withHint("Only temporary tables can have columns of this type.");
      }
      for (int id : hasFunctions ? new Dependencies(after).direct(object) : List.<Integer>of()) {
        if (after.find(id) instanceof FunctionDescriptor used
            && SchemaDescriptor.isTemporary(used)) {
          throw SqlError.unsupported(
                  "temporary function %s in the definition of permanent object \"%s\""
                      .formatted(after.routines().described(used), object.name()))
              .withHint("Create the function in another schema.");
        }
      }
    }
  }

  private static boolean storesTid(@Nullable Descriptor object) {
    return (object instanceof TableDescriptor || object instanceof UserDefinedType)
        && Dependencies.types(object)
            .anyMatch(oid -> oid == Types.TID.oid() || oid == Types.TID.arrayOid());
  }
}
