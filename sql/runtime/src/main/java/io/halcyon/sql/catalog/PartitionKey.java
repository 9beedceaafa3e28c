package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `PARTITION BY`: the columns and expressions that decide which partition stores a row.
///
/// @param settings as {@link IndexDescriptor#settings}
public record PartitionKey(
    Strategy strategy,
    List<IndexDescriptor.Part> parts,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<RecordedSetting> settings) {
  /// Id of a partitioned table's hidden column that names a row's partition.
  public static final int TABLE_OID = -6;

  /// Id of its hidden column for the key of a row whose partition has no primary key.
  public static final int ROW_ID = -1;

  public PartitionKey {
    parts = List.copyOf(parts);
    settings = settings == null ? null : List.copyOf(settings);
  }

  PartitionKey withParts(List<IndexDescriptor.Part> others) {
    return new PartitionKey(strategy, others, settings);
  }

  /// How keys map to partitions.
  public enum Strategy {
    RANGE,
    LIST,
    HASH
  }

  /// Returns the hidden columns of every partitioned table. Scans compute them.
  static List<ColumnDescriptor> systemColumns() {
    return List.of(
        hidden(TABLE_OID, Types.OID, RelationDescriptor.TABLE_OID.modifier()),
        hidden(ROW_ID, Types.UUID, -1));
  }

  private static ColumnDescriptor hidden(int id, SqlType type, int modifier) {
    return new ColumnDescriptor(
        id, "", type, modifier, false, null, ColumnDescriptor.Generated.NO, true, null, null);
  }

  public List<SqlType> typesIn(TableDescriptor table) {
    return Lists.map(parts, part -> part.typeIn(table));
  }

  /// Returns its expressions, as SQL.
  public List<String> texts() {
    return parts.stream().flatMap(part -> Stream.ofNullable(part.expression())).toList();
  }

  PartitionKey respelled(UnaryOperator<String> respelled) {
    return withParts(
        Lists.map(
            parts,
            part ->
                part.expression() == null
                    ? part
                    : part.withExpression(respelled.apply(part.expression()), part.type())));
  }

  /// Returns a copy with other ids for its types and collations.
  public PartitionKey renumbered(IntUnaryOperator ids) {
    return withParts(Lists.map(parts, part -> renumbered(part, ids)))
        .respelled(text -> RegclassIds.withRelations(text, ids));
  }

  private static IndexDescriptor.Part renumbered(IndexDescriptor.Part part, IntUnaryOperator ids) {
    Collation old = part.collation();
    return (part.expression() == null
            ? part
            : part.withExpression(part.expression(), ids.applyAsInt(part.type())))
        .collated(old == null ? null : old.withOid(ids.applyAsInt(old.oid())));
  }
}
