package io.halcyon.sql.index;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.RowCodec;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One version of a table with its index and partition key expressions bound. Together with
/// statistics, it is all that the planner needs to enumerate access paths. Immutable.
///
/// @param indexes all indexes, the primary one first
/// @param partitionKey the parts of the partition key; empty unless the table is partitioned
/// @param agreements for each key that depends on settings, by index number, whether a session
///   computes the same values
public record IndexedTable(
    TableDescriptor table,
    List<IndexLayout> indexes,
    List<BoundExpression> partitionKey,
    Map<Integer, Predicate<SessionContext>> agreements) {
  /// Stands for the partition key among the numbers of indexes.
  public static final int PARTITION_KEY = 0;

  public IndexedTable {
    indexes = List.copyOf(indexes);
    partitionKey = List.copyOf(partitionKey);
    agreements = Map.copyOf(agreements);
  }

  /// Returns the numbers of the keys that a session's settings keep its queries from using.
  public Set<Integer> unusableIn(SessionContext session) {
    return agreements.entrySet().stream()
        .filter(each -> !each.getValue().test(session))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /// Returns the rows of a scan by a key. They fail with 55000 once the key is unusable, since a
  /// statement or a cursor sees the settings that change while it runs.
  public BatchSource whileUsable(int number, SessionContext session, BatchSource rows) {
    Predicate<SessionContext> agrees = agreements.get(number);
    if (agrees == null) {
      return rows;
    }
    return new BatchSource() {
      @Override
      public @Nullable Batch next() {
        if (!agrees.test(session)) {
          throw new SqlError(
                  SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "a setting that an index of table \"%s\" depends on has changed during the query"
                      .formatted(table.name()))
              .withHint("Change the setting before the statement or the cursor begins.");
        }
        return rows.next();
      }

      @Override
      public void close() {
        rows.close();
      }
    };
  }

  /// Returns the table without the keys that are {@link #unusableIn} a session.
  public IndexedTable seenBy(SessionContext session) {
    if (agreements.isEmpty()) {
      return this;
    }
    Set<Integer> unusable = unusableIn(session);
    return new IndexedTable(
        table,
        Lists.filter(indexes, each -> !unusable.contains(each.index().number())),
        unusable.contains(PARTITION_KEY) ? List.of() : partitionKey,
        Map.of());
  }

  /// Binds the expressions that a descriptor stores as text.
  ///
  /// @param expressions binds expressions over the table's columns
  public static IndexedTable bind(
      TableDescriptor table, RowCodec codec, RowExpressions expressions) {
    return new IndexedTable(
        table,
        Lists.map(
            table.indexes(), index -> bind(new EntryLayout(table, index, codec), expressions)),
        bindPartitionKey(table, expressions),
        Map.of());
  }

  private static IndexLayout bind(EntryLayout entries, RowExpressions expressions) {
    List<BoundExpression> parts = new ArrayList<>();
    for (IndexDescriptor.Part part : entries.index().parts()) {
      String text = part.expression();
      if (text != null) {
        parts.add(expressions.bind(parse(text)));
      }
    }
    String predicate = entries.index().predicate();
    return new IndexLayout(
        entries,
        List.copyOf(parts),
        predicate == null ? null : expressions.condition(parse(predicate)));
  }

  private static List<BoundExpression> bindPartitionKey(
      TableDescriptor table, RowExpressions expressions) {
    return table.partitionKey() == null
        ? List.of()
        : Lists.map(
            table.partitionKey().parts(),
            part ->
                expressions.bind(
                    parse(
                        part.expression() == null
                            ? QuotedName.of(table.columnById(part.column()).name())
                            : part.expression())));
  }

  private static Expression parse(String text) {
    return new Parser(ParserConfig.DEFAULT).expression(text);
  }

  /// Returns the primary index, whose entries are the rows.
  public IndexLayout primary() {
    return indexes.getFirst();
  }

  public IndexLayout indexNumbered(int number) {
    for (IndexLayout index : indexes) {
      if (index.index().number() == number) {
        return index;
      }
    }
    throw new IllegalArgumentException("no index " + number + " of table " + table.name());
  }

  /// Returns the index whose entries a path through the given index finally scans. For an inverted
  /// index that is the primary index.
  public IndexLayout scannedIndex(int number) {
    IndexLayout index = indexNumbered(number);
    return index.index().inverted() ? primary() : index;
  }
}
