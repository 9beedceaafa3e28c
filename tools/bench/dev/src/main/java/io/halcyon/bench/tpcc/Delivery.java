package io.halcyon.bench.tpcc;

import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.List;

/// Delivers the oldest new order of each district, in one database transaction (clause 2.7).
record Delivery(int warehouse, int carrier) implements Transaction {
  @Override
  public boolean run(Session session) throws SQLException {
    for (int district = 1; district <= Scale.DISTRICTS; district++) {
      List<Session.Row> oldest =
          session.execute(
              """
              SELECT no_o_id FROM new_order WHERE no_w_id = ? AND no_d_id = ?
              ORDER BY no_o_id LIMIT 1 FOR UPDATE
              """,
              warehouse,
              district);
      if (!oldest.isEmpty()) {
        deliver(session, district, oldest.getFirst().integer(0));
      }
    }
    return true;
  }

  private void deliver(Session session, int district, int order) throws SQLException {
    session.execute(
        "DELETE FROM new_order WHERE no_w_id = ? AND no_d_id = ? AND no_o_id = ?",
        warehouse,
        district,
        order);
    Session.Row customer =
        session.one(
            """
            UPDATE orders SET o_carrier_id = ? WHERE o_w_id = ? AND o_d_id = ? AND o_id = ?
            RETURNING o_c_id
            """,
            carrier,
            warehouse,
            district,
            order);
    List<Session.Row> lines =
        session.execute(
            """
            UPDATE order_line SET ol_delivery_d = localtimestamp
            WHERE ol_w_id = ? AND ol_d_id = ? AND ol_o_id = ? RETURNING ol_amount
            """,
            warehouse,
            district,
            order);
    BigDecimal total =
        lines.stream().map(line -> line.decimal(0)).reduce(BigDecimal.ZERO, BigDecimal::add);
    session.execute(
        """
        UPDATE customer SET c_balance = c_balance + ?, c_delivery_cnt = c_delivery_cnt + 1
        WHERE c_w_id = ? AND c_d_id = ? AND c_id = ?
        """,
        total,
        warehouse,
        district,
        customer.integer(0));
  }
}
