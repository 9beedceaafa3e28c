package io.halcyon.sql.fragment;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.ValueCodec;
import java.util.ArrayList;
import java.util.List;

/// How a {@link Fragment} finds its rows, if it does not simply read its range. {@link LookupRun}
/// evaluates it. The transaction must have no writes, and must have marked the indexes as read.
///
/// Layout: `order | 0 | index`, `order | 1 | index | needed | terms` or `order | 2`.
public record Lookup(Source source, Order order) {
  public sealed interface Source {}

  /// The range has entries of an ordered secondary index, whose rows are on the same shard.
  public record Entries(int index) implements Source {}

  /// The range has rows, of which those are read that have at least `needed` of some terms in an
  /// inverted index.
  public record Terms(int index, List<Long> terms, int needed) implements Source {
    public Terms {
      terms = List.copyOf(terms);
    }
  }

  /// The range has entries of the fragment's own index. The leading ones that match are counted and
  /// not returned, at most {@link Fragment#enough}.
  public record Offset() implements Source {}

  /// The position is the code.
  public enum Order {
    /// The range is read page by page on all its shards, like that of any fragment.
    ANY,
    /// The range is on one shard, which answers with one {@link OrderedPage}.
    ASCENDING,
    DESCENDING
  }

  private static final List<Order> ORDERS = List.of(Order.values());

  void write(ByteSink out) {
    out.octet(ORDERS.indexOf(order));
    switch (source) {
      case Entries(int index) -> {
        out.octet(0);
        out.unsigned(index);
      }
      case Terms(int index, var terms, int needed) -> {
        out.octet(1);
        out.unsigned(index);
        out.unsigned(needed);
        out.unsigned(terms.size());
        terms.forEach(out::fixed64);
      }
      case Offset() -> out.octet(2);
    }
  }

  static Lookup read(ByteSource in) {
    int order = in.octet();
    if (order >= ORDERS.size()) {
      throw ValueCodec.corrupted("fragment");
    }
    Source source =
        switch (in.octet()) {
          case 0 -> new Entries((int) in.unsigned());
          case 1 -> terms(in);
          case 2 -> new Offset();
          default -> throw ValueCodec.corrupted("fragment");
        };
    return new Lookup(source, ORDERS.get(order));
  }

  private static Terms terms(ByteSource in) {
    int index = (int) in.unsigned();
    int needed = (int) in.unsigned();
    List<Long> terms = new ArrayList<>();
    for (int left = Fragment.count(in); left > 0; left--) {
      terms.add(in.fixed64());
    }
    return new Terms(index, terms, needed);
  }
}
