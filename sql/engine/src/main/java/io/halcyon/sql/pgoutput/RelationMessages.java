package io.halcyon.sql.pgoutput;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.PublishedTable;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The messages that describe a published relation: one for each type that is not built in, and
/// then the relation's own.
///
/// @param version of the table's descriptor; clients also refresh what the messages do not show
record RelationMessages(int id, long version, List<Bytes> messages) {
  /// PostgreSQL assumes that both sides know the types with lower OIDs.
  private static final int FIRST_DESCRIBED_TYPE = 10_000;

  static RelationMessages of(PublishedTable published, CatalogSnapshot catalog, Encoding encoding) {
    TableDescriptor table = published.relation();
    List<Integer> identity = Lists.map(table.identityColumns(), ColumnDescriptor::id);
    List<Bytes> messages = new ArrayList<>();
    MessageBuilder relation =
        new MessageBuilder('R')
            .int32(table.id())
            .name(catalog.schemaName(table.schema()), encoding)
            .name(table.name(), encoding)
            .int8(table.replication().identity().code())
            .int16(published.columns().size());
    for (ColumnDescriptor column : published.columns()) {
      if (column.declaredType() >= FIRST_DESCRIBED_TYPE) {
        messages.add(new Bytes(type(column, catalog, encoding)));
      }
      relation
          .int8(identity.contains(column.id()) ? 1 : 0)
          .name(column.name(), encoding)
          .int32(column.declaredType())
          .int32(column.domain() == 0 ? column.modifier() : -1);
    }
    messages.add(new Bytes(relation.build()));
    return new RelationMessages(table.id(), table.version(), List.copyOf(messages));
  }

  /// As in PostgreSQL, a domain has its own OID and the name of its base type.
  private static byte[] type(ColumnDescriptor column, CatalogSnapshot catalog, Encoding encoding) {
    SqlType base = column.sqlType();
    UserDefinedType defined = catalog.definitionOf(base.oid());
    String builtIn = base.oid() < FIRST_DESCRIBED_TYPE ? "" : SchemaDescriptor.PUBLIC.name();
    return new MessageBuilder('Y')
        .int32(column.declaredType())
        .name(defined == null ? builtIn : catalog.schemaName(defined.schema()), encoding)
        .name(base.name(), encoding)
        .build();
  }
}
