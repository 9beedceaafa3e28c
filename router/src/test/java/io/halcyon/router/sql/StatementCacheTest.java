package io.halcyon.router.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.session.ReusableStatement;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatementCacheTest {
  private final StatementCache cache = new StatementCache();

  private ReusableStatement get(String sql) {
    return cache.get(sql, List.of());
  }

  @Test
  void textsThatDifferOnlyInTheirTagsShareAnEntry() {
    assertThat(get("SELECT $1 /*tenant='a'*/"))
        .isSameAs(get("SELECT $1 /*route='b',tenant='c'*/"))
        .isSameAs(get("SELECT $1"));
    assertThat(get("/*tenant='a'*/ SELECT $1")).isSameAs(get("/*tenant='b'*/ SELECT $1"));
  }

  @Test
  void whatOnlyLooksLikeACommentIsPartOfTheKey() {
    assertThat(get("SELECT $1 --/*\n + 1 --*/")).isNotSameAs(get("SELECT $1 --/*\n + 2 --*/"));
    assertThatThrownBy(() -> get("SELECT $1 --/*\n + 1 /*a='b'")).hasMessageContaining("comment");
  }
}
