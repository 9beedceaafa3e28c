package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.engine.EngineRunner;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What an audit is told of statements.
class AuditHookTest {
  private final EngineRunner owner = new EngineRunner();
  private final List<String> told = new ArrayList<>();
  private final EngineRunner alice =
      owner.as(
          "alice",
          new AuditAndQuotaHook() {
            @Override
            public AuditAttempt attempt(AuditEvent event) {
              return AuditAttempt.NONE;
            }

            @Override
            public void record(AuditEvent event) {}

            @Override
            public void refused(AuditEvent event, AuditOutcome outcome) {}

            @Override
            public void onAccess(String operation, String object, boolean allowed) {
              told.add(operation + " " + object + (allowed ? "" : " denied"));
            }

            @Override
            public void beforeStatement() {}
          });

  @BeforeEach
  void make() {
    owner.run("create user alice");
    owner.run("create table orders (id int primary key, note text)");
    owner.run("create table prices (id int primary key, price int)");
    owner.run("create view cheap as select * from prices where price < 10");
    owner.run("grant select, insert, update on orders to alice");
    owner.run("grant select on cheap to alice");
  }

  private List<String> toldOf(String sql) {
    told.clear();
    alice.run(sql);
    return told;
  }

  @Test
  void tablesAndViewsByWhatIsDoneWithThem() {
    assertThat(toldOf("select * from orders join cheap using (id)"))
        .containsExactly("SELECT public.orders", "SELECT public.cheap");
    assertThat(toldOf("insert into orders values (1, 'a')"))
        .containsExactly("INSERT public.orders");
    assertThat(toldOf("update orders set note = (select max(price)::text from cheap)"))
        .containsExactlyInAnyOrder("UPDATE public.orders", "SELECT public.cheap");
    assertThat(toldOf("select count(*) from pg_class")).isEmpty();
  }

  @Test
  void whatIsRefusedToo() {
    assertThatThrownBy(() -> alice.run("select * from orders, prices"))
        .hasMessage("permission denied for table prices");
    assertThat(told).containsExactly("SELECT public.prices denied");
  }
}
