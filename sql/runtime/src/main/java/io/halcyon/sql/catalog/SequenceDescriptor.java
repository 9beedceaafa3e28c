package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A sequence. Its position is stored separately, under its own key.
///
/// @param type the OID of its values' type
/// @param cache how many values a router reserves at once
/// @param position the number of the key that stores its position, so a new number restarts the
///   sequence; 0 for the sequence's id
/// @param from the first value under that key; null for the start value
/// @param ownerTable the table with which it is dropped; 0 for none
/// @param ownerColumn the column with which it is dropped
public record SequenceDescriptor(
    int id,
    int schema,
    String name,
    int type,
    long start,
    long increment,
    long min,
    long max,
    long cache,
    boolean cycle,
    int ownerTable,
    int ownerColumn,
    @Nullable String comment,
    int position,
    @Nullable Long from)
    implements Descriptor, Relation {
  /// The counter of transaction ids. Its storage id follows those of the catalog and of the
  /// key-value leases, and is below those of all objects.
  public static final SequenceDescriptor TRANSACTION_IDS =
      of(3, 0, "transaction IDs", new Values(Types.INT8_OID, 1, 1, 1, Long.MAX_VALUE, 1, false));

  /// The options that determine a sequence's values.
  ///
  /// @param type the OID of their type
  /// @param cache how many values a router reserves at once
  public record Values(
      int type, long start, long increment, long min, long max, long cache, boolean cycle) {}

  public SequenceDescriptor {
    if (increment == 0 || cache < 1 || min > max || start < min || start > max) {
      throw new IllegalArgumentException("bounds of sequence " + name);
    }
  }

  /// Returns a new sequence without an owning column.
  public static SequenceDescriptor of(int id, int schema, String name, Values values) {
    return new SequenceDescriptor(
        id,
        schema,
        name,
        values.type(),
        values.start(),
        values.increment(),
        values.min(),
        values.max(),
        values.cache(),
        values.cycle(),
        0,
        0,
        null,
        id,
        null);
  }

  /// Returns the options that determine the values.
  @JsonIgnore
  public Values values() {
    return new Values(type, start, increment, min, max, cache, cycle);
  }

  /// Returns the number of the key that stores the position.
  @JsonIgnore
  public int positionKey() {
    return position == 0 ? id : position;
  }

  /// Returns the first value that the sequence generates.
  @JsonIgnore
  public long first() {
    return from == null ? start : from;
  }

  /// Returns a copy with other options.
  public SequenceDescriptor giving(Values other) {
    return new SequenceDescriptor(
        id,
        schema,
        name,
        other.type(),
        other.start(),
        other.increment(),
        other.min(),
        other.max(),
        other.cache(),
        other.cycle(),
        ownerTable,
        ownerColumn,
        comment,
        position,
        from);
  }

  /// Returns a restarted copy.
  ///
  /// @param newPosition the number of an unused key
  public SequenceDescriptor restarted(int newPosition, @Nullable Long first) {
    return with(name, schema, comment, new Place(ownerTable, ownerColumn, newPosition, first));
  }

  /// Returns a copy that is owned by a column.
  public SequenceDescriptor ownedBy(int table, int column) {
    return with(name, schema, comment, new Place(table, column, position, from));
  }

  /// Returns a renamed copy.
  public SequenceDescriptor named(int newSchema, String newName) {
    return with(newName, newSchema, comment, new Place(ownerTable, ownerColumn, position, from));
  }

  /// Returns a copy with another comment.
  public SequenceDescriptor commented(@Nullable String text) {
    return with(name, schema, text, new Place(ownerTable, ownerColumn, position, from));
  }

  /// The owning column and the position key.
  private record Place(int table, int column, int position, @Nullable Long from) {}

  private SequenceDescriptor with(
      String newName, int newSchema, @Nullable String newComment, Place place) {
    return new SequenceDescriptor(
        id,
        newSchema,
        newName,
        type,
        start,
        increment,
        min,
        max,
        cache,
        cycle,
        place.table(),
        place.column(),
        newComment,
        place.position(),
        place.from());
  }

  /// Returns the sequence as the binder sees it.
  RelationDescriptor relation(CatalogSnapshot catalog) {
    return new RelationDescriptor(
        id,
        catalog.version(),
        catalog.schemaName(schema),
        name,
        List.of(
            new RelationDescriptor.Column("last_value", Types.INT8, -1, true, false),
            new RelationDescriptor.Column("log_cnt", Types.INT8, -1, true, false),
            new RelationDescriptor.Column("is_called", Types.BOOL, -1, true, false)),
        RelationDescriptor.Kind.SEQUENCE,
        null);
  }
}
