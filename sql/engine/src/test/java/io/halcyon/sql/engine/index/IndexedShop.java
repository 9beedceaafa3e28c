package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;

/// Tables with composite keys, and a copy without any index that gives the expected answers.
final class IndexedShop {
  static final SessionRunner INDEXED = filled(new SessionRunner(), true);
  private static final SessionRunner PLAIN = filled(new SessionRunner(), false);

  /// What a statement has read.
  ///
  /// @param entries the entries of ranges, whether they were returned or evaluated at the shards
  /// @param keys the keys that were asked for singly
  record Reads(long entries, long keys, long requests) {}

  private IndexedShop() {}

  static SessionRunner filled(SessionRunner sql, boolean indexed) {
    sql.storage.rangesPage = Integer.MAX_VALUE;
    String tables =
        """
        create type mood as enum ('low', 'high');
        create table tenants (id int<, primary key (id)>);
        create table docs (tenant int, id bigint, owner int, title text, body json<, primary key (tenant, id)>);
        create table items (tenant int, doc bigint, n int, qty int<, primary key (tenant, doc, n)>);
        create table tags (id int, kind varchar(9), mood mood, ref int, at int<, primary key (id)>);
        insert into tenants select generate_series(1, 5);
        insert into docs select t, i, i % 100, 'title ' || t * 1000 + i, '{}'
          from generate_series(1, 4) t, generate_series(1, 500) i;
        insert into items select t, i, n, case when t < 4 or i = 450 then n end
          from generate_series(1, 4) t, generate_series(1, 500) i, generate_series(1, 2) n;
        insert into tags select i, 'k' || i % 3, (enum_range(null::mood))[1 + i % 2], nullif(i / 6, 9), i * 7 % 2003
          from generate_series(1, 2000) i;
        <create index on docs (tenant, owner); create index on docs (title); create index on tags (at);
        create index on tags (kind, ref desc); create index on tags (mood, ref);>
        """;
    sql.run(tables.replaceAll(indexed ? "<([,c][^>]*)>" : "<[,c][^>]*>()", "$1"));
    sql.run("analyze");
    return sql;
  }

  /// Runs a query, and requires the answer that it has without indexes.
  static Reads answer(SessionRunner sql, String query) {
    List<String> expected = PLAIN.run(query);
    InMemoryStorage storage = sql.storage;
    InMemoryStorage.Counts counts = storage.count();
    long entries = storage.rowsRead.get();
    long keys = storage.keysRead.get();
    long requests = storage.requestsOf.getOrDefault(Thread.currentThread(), 0);
    List<String> rows = sql.run(query);
    if (query.matches(".* order by [^)]*")) {
      assertThat(rows).isEqualTo(expected);
    } else {
      assertThat(rows.stream().sorted()).isEqualTo(expected.stream().sorted().toList());
    }
    return new Reads(
        storage.rowsRead.get() - entries + counts.rowsEvaluated,
        storage.keysRead.get() - keys,
        storage.requestsOf.getOrDefault(Thread.currentThread(), 0) - requests);
  }

  static Reads answer(String query) {
    return answer(INDEXED, query);
  }
}
