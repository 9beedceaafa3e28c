package io.halcyon.sql.bytes;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.value.TsQuery;
import io.halcyon.sql.value.TsQuery.Joint;
import io.halcyon.sql.value.TsVector;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `tsvector` and `tsquery` in PostgreSQL's binary format, in which they are also stored.
/// Stateless.
public final class SearchBytes {
  private static final int TERM = 1;
  private static final int OPERATOR = 2;
  private static final int NOT = 1;

  /// Ordered by operator code, starting at 2.
  private static final List<Joint> JOINTS = List.of(Joint.AND, Joint.OR, Joint.PHRASE);

  private SearchBytes() {}

  public static byte[] write(TsVector vector) {
    ByteSink out = new ByteSink();
    out.fixed32(vector.lexemes().size());
    for (TsVector.Lexeme lexeme : vector.lexemes()) {
      text(lexeme.text(), out);
      sixteen(lexeme.places().size(), out);
      lexeme.places().forEach(place -> sixteen(place.packed(), out));
    }
    return out.toBytes();
  }

  /// @throws java.nio.BufferUnderflowException if the input is truncated
  public static TsVector readVector(ByteBuffer in) {
    TsVector.Builder vector = new TsVector.Builder();
    for (int left = in.getInt(); left > 0; left--) {
      String lexeme = text(in);
      List<TsVector.Place> places = new ArrayList<>();
      for (int more = in.getChar(); more > 0; more--) {
        places.add(TsVector.Place.of(in.getChar()));
        require(places.getLast().position() > 0);
      }
      vector.add(lexeme, places);
    }
    return vector.build();
  }

  public static byte[] write(TsQuery query) {
    ByteSink out = new ByteSink();
    out.fixed32(query.nodes());
    write(query, out);
    return out.toBytes();
  }

  private static void write(TsQuery query, ByteSink out) {
    switch (query) {
      case TsQuery.Empty _ -> {}
      case TsQuery.Term(String lexeme, boolean prefix, int weights) -> {
        out.bytes(new byte[] {TERM, (byte) weights, (byte) (prefix ? 1 : 0)});
        text(lexeme, out);
      }
      case TsQuery.Not not -> {
        out.bytes(new byte[] {OPERATOR, NOT});
        write(not.operand(), out);
      }
      case TsQuery.Pair outermost -> {
        List<TsQuery.Pair> chain = outermost.chain();
        for (TsQuery.Pair pair : chain.reversed()) {
          out.bytes(new byte[] {OPERATOR, (byte) (JOINTS.indexOf(pair.joint()) + 2)});
          if (pair.joint() == Joint.PHRASE) {
            sixteen(pair.distance(), out);
          }
          write(pair.right(), out);
        }
        write(chain.getFirst().left(), out);
      }
    }
  }

  /// An operator whose operands are being read, the right one first.
  private static final class Pending {
    private final @Nullable Joint joint;
    private final int distance;
    private @Nullable TsQuery right;

    /// @param joint null for a negation
    Pending(@Nullable Joint joint, int distance) {
      this.joint = joint;
      this.distance = distance;
    }

    /// Accepts the next operand. Returns the complete query after the last operand, otherwise null.
    @Nullable TsQuery take(TsQuery operand) {
      if (joint == null) {
        return operand.not();
      }
      if (right == null) {
        right = operand;
        return null;
      }
      return operand.joined(joint, distance, right);
    }
  }

  /// @throws java.nio.BufferUnderflowException if the input is truncated
  public static TsQuery readQuery(ByteBuffer in) {
    if (in.getInt() == 0) {
      return new TsQuery.Empty();
    }
    Deque<Pending> pending = new ArrayDeque<>();
    for (int nodes = 1; ; nodes++) {
      require(nodes <= TsQuery.NODES_MAX);
      int kind = in.get();
      int detail = in.get();
      if (kind != TERM) {
        require(kind == OPERATOR && detail >= NOT && detail < JOINTS.size() + 2);
        Joint joint = detail == NOT ? null : JOINTS.get(detail - 2);
        pending.push(new Pending(joint, joint == Joint.PHRASE ? in.getChar() : 0));
        continue;
      }
      boolean prefix = in.get() != 0;
      TsQuery complete = new TsQuery.Term(text(in), prefix, detail & 0xF);
      while (complete != null) {
        if (pending.isEmpty()) {
          return complete;
        }
        complete = pending.element().take(complete);
        if (complete != null) {
          pending.pop();
        }
      }
    }
  }

  private static void sixteen(int value, ByteSink out) {
    out.octet(value >> 8);
    out.octet(value);
  }

  private static void text(String text, ByteSink out) {
    out.utf8(text);
    out.octet(0);
  }

  private static String text(ByteBuffer in) {
    int from = in.position();
    int length = 0;
    while (in.get() != 0) {
      length++;
    }
    require(length > 0 && length <= TsVector.LEXEME_BYTES_MAX);
    byte[] bytes = new byte[length];
    in.get(from, bytes);
    return Encoding.UTF8.decode(bytes);
  }

  private static void require(boolean wellFormed) {
    if (!wellFormed) {
      throw new SqlError(SqlState.INVALID_BINARY_REPRESENTATION, "incorrect binary data format");
    }
  }
}
