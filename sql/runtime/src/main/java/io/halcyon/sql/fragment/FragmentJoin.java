package io.halcyon.sql.fragment;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.RowsCodec;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// One join of a {@link Fragment}, with the source of its right rows.
///
/// Layout: `kind | left keys | right keys | residual`, then `0 | types | batches` or `1 | fragment
/// | start | end`.
public record FragmentJoin(JoinStep step, Input right) {
  public sealed interface Input {}

  /// Rows that are sent to every shard.
  public record Broadcast(List<Batch> rows) implements Input {}

  /// A range of an index that has the same shard key as the fragment's own. The first keys of the
  /// join are that shard key.
  ///
  /// @param scan an encoded fragment that filters and projects the range
  public record Colocated(byte[] scan, byte[] start, byte[] end) implements Input {}

  void write(ByteSink out) {
    sized(step.kind().name().getBytes(StandardCharsets.UTF_8), out);
    Fragment.all(step.leftKeys(), out);
    Fragment.all(step.rightKeys(), out);
    Fragment.all(step.residual(), out);
    switch (right) {
      case Broadcast(var rows) -> {
        out.octet(0);
        out.unsigned(step.rightTypes().size());
        step.rightTypes().forEach(type -> out.unsigned(type.oid()));
        out.unsigned(rows.size());
        rows.forEach(batch -> RowsCodec.write(batch, step.rightTypes(), out));
      }
      case Colocated(var scan, var start, var end) -> {
        out.octet(1);
        sized(scan, out);
        sized(start, out);
        sized(end, out);
      }
    }
  }

  static FragmentJoin read(ByteSource in) {
    String name = sized(in).utf8();
    JoinStep.Kind kind =
        Stream.of(JoinStep.Kind.values())
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow(() -> ValueCodec.corrupted("fragment"));
    List<BoundExpression> leftKeys = Fragment.all(in);
    List<BoundExpression> rightKeys = Fragment.all(in);
    List<BoundExpression> residual = Fragment.all(in);
    if (in.octet() != 0) {
      Colocated right = new Colocated(sized(in).rest(), sized(in).rest(), sized(in).rest());
      return new FragmentJoin(
          new JoinStep(kind, Fragment.of(right.scan).types(), leftKeys, rightKeys, residual),
          right);
    }
    List<SqlType> types = new ArrayList<>();
    for (int left = Fragment.count(in); left > 0; left--) {
      types.add(Types.byOid((int) in.unsigned()));
    }
    List<Batch> rows = new ArrayList<>();
    for (int left = Fragment.count(in); left > 0; left--) {
      rows.add(RowsCodec.read(types, in));
    }
    return new FragmentJoin(
        new JoinStep(kind, types, leftKeys, rightKeys, residual), new Broadcast(rows));
  }

  static void sized(byte[] bytes, ByteSink out) {
    out.unsigned(bytes.length);
    out.bytes(bytes);
  }

  static ByteSource sized(ByteSource in) {
    return in.slice(Fragment.count(in));
  }
}
