package io.halcyon.sql.fragment;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.TypeCodec;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryDigest;
import io.halcyon.sql.encoding.ExpressionCodec;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The part of a query that is pushed down to a shard. The shard filters the entries of an index,
/// and returns projected rows or groups.
///
/// @param table the index's table, in the version that the transaction sees
/// @param index number of an index that covers all referenced columns
/// @param conditions predicates over the table's columns, all of which must be true
/// @param columns the returned columns, by ordinal; none if rows are grouped
/// @param groups how rows are grouped; null if they are not
/// @param topN limits each page to its top rows; null for all rows
/// @param enough a page may end once it returns this many rows
/// @param joins run after the predicates. `columns` and `groups` are over the joined row: the
///   table's columns, then those that each join appends
/// @param lookup how the shard finds the entries; null if it reads those of the requested range
public record Fragment(
    TableDescriptor table,
    int index,
    List<BoundExpression> conditions,
    List<Integer> columns,
    @Nullable Groups groups,
    @Nullable TopN topN,
    int enough,
    List<FragmentJoin> joins,
    @Nullable Lookup lookup) {

  private static final int VERSION = 1;

  /// Earlier releases must reject joins rather than ignore them.
  private static final int VERSION_WITH_JOINS = 2;

  private static final int VERSION_WITH_LOOKUP = 3;

  private static final int DESCENDING = 1;
  private static final int NULLS_FIRST = 2;

  /// Keys and aggregates over the table's columns.
  public record Groups(List<BoundExpression> keys, List<BoundExpression.Aggregate> aggregates) {
    public Groups {
      keys = List.copyOf(keys);
      aggregates = List.copyOf(aggregates);
    }
  }

  public Fragment {
    conditions = List.copyOf(conditions);
    columns = List.copyOf(columns);
    joins = List.copyOf(joins);
  }

  /// Creates a fragment without a lookup.
  public Fragment(
      TableDescriptor table,
      int index,
      List<BoundExpression> conditions,
      List<Integer> columns,
      @Nullable Groups groups,
      @Nullable TopN topN,
      int enough,
      List<FragmentJoin> joins) {
    this(table, index, conditions, columns, groups, topN, enough, joins, null);
  }

  /// Creates a fragment without joins.
  public Fragment(
      TableDescriptor table,
      int index,
      List<BoundExpression> conditions,
      List<Integer> columns,
      @Nullable Groups groups,
      @Nullable TopN topN,
      int enough) {
    this(table, index, conditions, columns, groups, topN, enough, List.of());
  }

  public Fragment with(Lookup step) {
    return new Fragment(table, index, conditions, columns, groups, topN, enough, joins, step);
  }

  /// Returns the types of the joined row.
  List<SqlType> rowTypes() {
    List<SqlType> types = new ArrayList<>(Lists.map(table.columns(), ColumnDescriptor::sqlType));
    joins.stream()
        .map(FragmentJoin::step)
        .filter(step -> step.kind().pairs())
        .forEach(step -> types.addAll(step.rightTypes()));
    return types;
  }

  /// Returns the types of the returned columns.
  List<SqlType> types() {
    return Lists.map(columns, rowTypes()::get);
  }

  public byte[] toBytes() {
    ByteSink out = new ByteSink();
    int version =
        lookup != null ? VERSION_WITH_LOOKUP : joins.isEmpty() ? VERSION : VERSION_WITH_JOINS;
    out.octet(version);
    byte[] descriptor = DescriptorCodec.format(table);
    out.unsigned(descriptor.length);
    out.bytes(descriptor);
    writeOwnTypes(out);
    out.unsigned(index);
    all(conditions, out);
    if (lookup != null) {
      lookup.write(out);
    }
    if (version != VERSION) {
      out.unsigned(joins.size());
      joins.forEach(join -> join.write(out));
    }
    out.unsigned(columns.size());
    columns.forEach(out::unsigned);
    out.octet(groups == null ? 0 : 1);
    if (groups != null) {
      all(groups.keys, out);
      out.unsigned(groups.aggregates.size());
      groups.aggregates.forEach(aggregate -> write(aggregate, out));
    }
    // Earlier releases stop reading here and return more rows, which is still correct.
    out.unsigned(enough);
    if (topN != null) {
      out.unsigned(topN.count());
      all(topN.expressions(), out);
      for (SortKey key : topN.keys()) {
        out.octet((key.descending() ? DESCENDING : 0) | (key.nullsFirst() ? NULLS_FIRST : 0));
      }
    }
    return out.toBytes();
  }

  static void all(List<BoundExpression> expressions, ByteSink out) {
    out.unsigned(expressions.size());
    expressions.forEach(expression -> ExpressionCodec.write(expression, out));
  }

  private static void write(BoundExpression.Aggregate aggregate, ByteSink out) {
    out.unsigned(aggregate.function().id());
    out.unsigned(aggregate.type().oid());
    all(aggregate.arguments(), out);
    BoundExpression filter = aggregate.filter();
    all(filter == null ? List.of() : List.of(filter), out);
  }

  /// @throws io.halcyon.sql.error.SqlError if the bytes are malformed or of a later version
  public static Fragment of(byte[] bytes) {
    ByteSource in = new ByteSource(bytes);
    int version = in.octet();
    if (version < VERSION || version > VERSION_WITH_LOOKUP) {
      throw ValueCodec.corrupted("fragment");
    }
    byte[] descriptor = in.slice((int) in.unsigned()).rest();
    if (!(DescriptorCodec.parse(descriptor) instanceof TableDescriptor unresolved)) {
      throw ValueCodec.corrupted("fragment");
    }
    Map<Integer, SqlType> own = ownTypes(in);
    if (unresolved.columns().stream()
        .anyMatch(c -> Types.find(c.type()) == null && !own.containsKey(c.type()))) {
      throw ValueCodec.corrupted("fragment");
    }
    TableDescriptor table = unresolved.resolved(own::get);
    int index = (int) in.unsigned();
    List<BoundExpression> conditions = all(in);
    Lookup lookup = version == VERSION_WITH_LOOKUP ? Lookup.read(in) : null;
    List<FragmentJoin> joins = new ArrayList<>();
    for (int left = version == VERSION ? 0 : count(in); left > 0; left--) {
      joins.add(FragmentJoin.read(in));
    }
    List<Integer> columns = new ArrayList<>();
    for (int left = count(in); left > 0; left--) {
      columns.add((int) in.unsigned());
    }
    Groups groups = null;
    if (in.octet() != 0) {
      List<BoundExpression> keys = all(in);
      List<BoundExpression.Aggregate> aggregates = new ArrayList<>();
      for (int left = count(in); left > 0; left--) {
        aggregates.add(aggregate(in));
      }
      groups = new Groups(keys, aggregates);
    }
    int enough = in.remaining() == 0 ? Integer.MAX_VALUE : (int) in.unsigned();
    TopN topN = in.remaining() == 0 ? null : ranking(in);
    return new Fragment(table, index, conditions, columns, groups, topN, enough, joins, lookup);
  }

  /// Returns a hash of the parts that determine how a fragment's entries are decoded: table, types
  /// and index.
  ///
  /// @param bytes a fragment that {@link #of} has accepted
  static byte[] layout(byte[] bytes) {
    ByteSource in = new ByteSource(bytes);
    in.skip(1);
    in.skip((int) in.unsigned());
    var _ = ownTypes(in);
    var _ = in.unsigned();
    MessageDigest hash = EntryDigest.sha256();
    hash.update(bytes, 1, bytes.length - in.remaining() - 1);
    return hash.digest();
  }

  private static TopN ranking(ByteSource in) {
    long count = in.unsigned();
    if (count < 0 || count > Batch.ROWS) {
      throw ValueCodec.corrupted("fragment");
    }
    List<SortKey> keys = new ArrayList<>();
    for (BoundExpression key : all(in)) {
      int flags = in.octet();
      keys.add(new SortKey(key, (flags & DESCENDING) != 0, (flags & NULLS_FIRST) != 0));
    }
    return new TopN(keys, (int) count);
  }

  /// Writes the types of columns and index expressions that are not built in. Enums and arrays of
  /// them have an older form than the others.
  private void writeOwnTypes(ByteSink out) {
    List<SqlType> own =
        table.valueTypes().stream().filter(type -> type.details() != null).distinct().toList();
    out.unsigned(own.size());
    for (SqlType type : own) {
      SqlType listed = type.isArray() ? Types.elementOf(type) : type;
      out.unsigned(type.oid());
      if (type.isContainer()) {
        out.unsigned(0);
        TypeCodec.write(type, out);
        continue;
      }
      out.unsigned(listed.oid());
      List<TypeDetails.Label> labels =
          listed.details() instanceof TypeDetails.Labels known ? known.labels() : List.of();
      out.unsigned(labels.size());
      for (TypeDetails.Label label : labels) {
        byte[] text = label.text().getBytes(StandardCharsets.UTF_8);
        out.unsigned(text.length);
        out.bytes(text);
        out.fixed64(Double.doubleToRawLongBits(label.place()));
      }
    }
  }

  private static Map<Integer, SqlType> ownTypes(ByteSource in) {
    Map<Integer, SqlType> own = new HashMap<>();
    for (int left = count(in); left > 0; left--) {
      int oid = (int) in.unsigned();
      int listed = (int) in.unsigned();
      if (listed == 0) {
        own.put(oid, TypeCodec.read(in));
        continue;
      }
      List<TypeDetails.Label> labels = new ArrayList<>();
      for (int more = count(in); more > 0; more--) {
        labels.add(
            new TypeDetails.Label(
                0, in.slice(count(in)).utf8(), Double.longBitsToDouble(in.fixed64())));
      }
      SqlType type = Types.enumOf(listed, "", oid, new TypeDetails.Labels(labels));
      own.put(oid, oid == listed ? type : Types.listOf(type));
    }
    return own;
  }

  static int count(ByteSource in) {
    long count = in.unsigned();
    if (count < 0 || count > in.remaining()) {
      throw ValueCodec.corrupted("fragment");
    }
    return (int) count;
  }

  static List<BoundExpression> all(ByteSource in) {
    List<BoundExpression> all = new ArrayList<>();
    for (int left = count(in); left > 0; left--) {
      all.add(ExpressionCodec.read(in));
    }
    return all;
  }

  private static BoundExpression.Aggregate aggregate(ByteSource in) {
    Function function = Functions.find((int) in.unsigned());
    if (function == null) {
      throw ValueCodec.corrupted("function");
    }
    SqlType type = Types.byOid((int) in.unsigned());
    List<BoundExpression> arguments = all(in);
    List<BoundExpression> filter = all(in);
    return new BoundExpression.Aggregate(
        ExpressionCodec.NOWHERE,
        function,
        type,
        -1,
        List.of(),
        arguments,
        List.of(),
        false,
        filter.isEmpty() ? null : filter.getFirst());
  }
}
