package io.halcyon.sql.session;

import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;

/// What the statement under way has remarked. It is kept until the statement has succeeded, since
/// one that loses is run again and would remark it twice. Owned by the session's thread.
final class Notices {
  private final List<SqlError> untold = new ArrayList<>();

  void add(SqlError notice) {
    untold.add(notice);
  }

  void tell(Client client, Settings settings) {
    untold.forEach(notice -> settings.notice(client, "NOTICE", notice));
    forget();
  }

  void forget() {
    untold.clear();
  }
}
