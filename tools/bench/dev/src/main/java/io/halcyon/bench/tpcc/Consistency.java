package io.halcyon.bench.tpcc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// The twelve consistency conditions of clause 3.3.2.
///
/// As specified, condition 11 holds only until the first delivery. Here it also counts the
/// deliveries.
final class Consistency {
  /// A condition that does not hold, and the key of one row that shows it.
  record Violation(int condition, String rule, String key) {}

  /// A rule, and a query for the keys that break it.
  private record Condition(int number, String rule, String query) {}

  private static final String DELIVERED =
      """
      SELECT o_w_id, o_d_id, o_c_id, -ol_amount FROM orders JOIN order_line
        ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id
      WHERE ol_delivery_d IS NOT NULL
      """;

  private Consistency() {}

  /// Checks all conditions in the session's current transaction.
  static List<Violation> check(Session session, Scale scale) throws SQLException {
    List<Violation> violations = new ArrayList<>();
    for (Condition condition : conditions(scale)) {
      for (Session.Row key : session.execute(condition.query() + " LIMIT 1")) {
        violations.add(
            new Violation(condition.number(), condition.rule(), key.values().toString()));
      }
    }
    return violations;
  }

  private static List<Condition> conditions(Scale scale) {
    return List.of(
        new Condition(
            1,
            "a warehouse's year-to-date total is that of its districts",
            unbalanced(
                "w", "SELECT w_id, w_ytd FROM warehouse", "SELECT d_w_id, -d_ytd FROM district")),
        new Condition(
            2,
            "a district's next order ID follows its last order and new order",
            """
            SELECT d_w_id, d_id FROM district
            WHERE d_next_o_id - 1 IS DISTINCT FROM
                (SELECT max(o_id) FROM orders WHERE o_w_id = d_w_id AND o_d_id = d_id)
              OR d_next_o_id - 1 <>
                (SELECT max(no_o_id) FROM new_order WHERE no_w_id = d_w_id AND no_d_id = d_id)
            """),
        new Condition(
            3,
            "a district's new orders have no gaps",
            """
            SELECT no_w_id, no_d_id FROM new_order GROUP BY no_w_id, no_d_id
            HAVING max(no_o_id) - min(no_o_id) + 1 <> count(*)
            """),
        new Condition(
            4,
            "a district has as many order lines as its orders state",
            unbalanced(
                "w, d",
                "SELECT o_w_id, o_d_id, o_ol_cnt FROM orders",
                "SELECT ol_w_id, ol_d_id, -1 FROM order_line")),
        new Condition(
            5,
            "exactly the orders without a carrier are new orders",
            unbalanced(
                "w, d, o",
                "SELECT o_w_id, o_d_id, o_id, 1 FROM orders WHERE o_carrier_id IS NULL",
                "SELECT no_w_id, no_d_id, no_o_id, -1 FROM new_order")),
        new Condition(
            6,
            "an order has as many lines as it states",
            unbalanced(
                "w, d, o",
                "SELECT o_w_id, o_d_id, o_id, o_ol_cnt FROM orders",
                "SELECT ol_w_id, ol_d_id, ol_o_id, -1 FROM order_line")),
        new Condition(
            7,
            "exactly the lines of orders with a carrier are delivered",
            """
            SELECT o_w_id, o_d_id, o_id FROM orders JOIN order_line
              ON ol_w_id = o_w_id AND ol_d_id = o_d_id AND ol_o_id = o_id
            WHERE (ol_delivery_d IS NULL) <> (o_carrier_id IS NULL)
            """),
        new Condition(
            8,
            "a warehouse's year-to-date total is that of its history",
            unbalanced(
                "w", "SELECT w_id, w_ytd FROM warehouse", "SELECT h_w_id, -h_amount FROM history")),
        new Condition(
            9,
            "a district's year-to-date total is that of its history",
            unbalanced(
                "w, d",
                "SELECT d_w_id, d_id, d_ytd FROM district",
                "SELECT h_w_id, h_d_id, -h_amount FROM history")),
        new Condition(
            10,
            "a customer's balance is the deliveries less the payments in the history",
            unbalanced(
                "w, d, c",
                "SELECT c_w_id, c_d_id, c_id, c_balance FROM customer",
                "SELECT h_c_w_id, h_c_d_id, h_c_id, h_amount FROM history",
                DELIVERED)),
        new Condition(
            11,
            "a district's orders are new, initially delivered, or delivered since",
            unbalanced(
                "w, d",
                "SELECT o_w_id, o_d_id, 1 FROM orders",
                "SELECT no_w_id, no_d_id, -1 FROM new_order",
                "SELECT d_w_id, d_id, -" + scale.delivered() + " FROM district",
                "SELECT c_w_id, c_d_id, -c_delivery_cnt FROM customer")),
        new Condition(
            12,
            "a customer's balance and payments add up to the deliveries",
            unbalanced(
                "w, d, c",
                "SELECT c_w_id, c_d_id, c_id, c_balance + c_ytd_payment FROM customer",
                DELIVERED)));
  }

  /// Returns a query for the keys whose terms do not add up to zero. Unlike an inner join, it also
  /// finds keys that one side lacks.
  ///
  /// @param terms queries that return the key's columns and an amount
  private static String unbalanced(String key, String... terms) {
    return "SELECT %1$s FROM (%2$s) terms (%1$s, amount) GROUP BY %1$s HAVING sum(amount) <> 0"
        .formatted(key, String.join(" UNION ALL ", terms));
  }
}
