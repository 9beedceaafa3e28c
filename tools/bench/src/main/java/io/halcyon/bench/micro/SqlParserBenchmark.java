package io.halcyon.bench.micro;

import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.parser.Parser;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/// Measures SQL parsing, which every statement of the simple query protocol needs.
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class SqlParserBenchmark {
  private static final String SELECT = "SELECT id, name, balance FROM accounts WHERE id = 4711";
  private static final String UPDATE =
      "UPDATE accounts SET balance = balance + 100, touched = now() WHERE id = $1";
  private static final String JOIN =
      """
      SELECT u.id, u.name, count(*) AS orders, sum(i.qty * p.price) AS total
      FROM users u
      JOIN orders o ON o.user_id = u.id
      JOIN order_items i ON i.order_id = o.id
      LEFT JOIN products p ON p.id = i.product_id
      WHERE u.created >= date '2026-01-01' AND p.category IN ('a', 'b', 'c')
      GROUP BY u.id, u.name
      HAVING count(*) > 3
      ORDER BY total DESC NULLS LAST
      LIMIT 20
      """;

  @Benchmark
  public List<Statement> primaryKeySelect() {
    return Parser.parse(SELECT);
  }

  @Benchmark
  public List<Statement> primaryKeyUpdate() {
    return Parser.parse(UPDATE);
  }

  @Benchmark
  public List<Statement> joinOfFourTables() {
    return Parser.parse(JOIN);
  }
}
