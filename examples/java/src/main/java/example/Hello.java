package example;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlRow;
import io.halcyon.client.TransactionContext;
import io.halcyon.client.Write;

/** Key-value operations, a transaction and SQL. */
public final class Hello {
  private Hello() {}

  public static void main(String[] args) {
    String routers = System.getenv().getOrDefault("HALCYON_ROUTER", "127.0.0.1:7400");
    System.out.println("Java " + Runtime.version().feature());
    try (HalcyonClient client = HalcyonClient.connect(routers.split(","))) {
      transfer(client);
      query(client.sql());
    }
  }

  private static void transfer(HalcyonClient client) {
    client.batch(Write.put("example/java/alice", "100"), Write.put("example/java/bob", "0"));

    // The client runs the body again after a conflict. At most one attempt commits.
    client.transact(txn -> add(txn, "example/java/alice", -30) + add(txn, "example/java/bob", 30));

    for (Entry entry : client.scan(Scan.prefix("example/java/"))) {
      System.out.println(entry.keyText() + " = " + entry.text());
    }
  }

  private static long add(TransactionContext txn, String key, long amount) {
    long balance = Long.parseLong(txn.lock(key).orElseThrow().text()) + amount;
    txn.put(key, Long.toString(balance));
    return balance;
  }

  private static void query(SqlClient sql) {
    sql.update("CREATE TABLE IF NOT EXISTS example_books (id int PRIMARY KEY, title text)");
    sql.update("INSERT INTO example_books VALUES ($1, $2) ON CONFLICT DO NOTHING", 1, "Emma");
    for (SqlRow row : sql.query("SELECT id, title FROM example_books ORDER BY id")) {
      System.out.println("book " + row.getInt("id") + ": " + row.getString("title"));
    }
  }
}
