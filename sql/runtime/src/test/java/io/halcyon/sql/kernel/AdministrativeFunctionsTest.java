package io.halcyon.sql.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdministrativeFunctionsTest {
  /// They read, or change only the caller's session and data. `set_config` is audited as `SET`.
  private static final String UNAUDITED =
      """
      bt_index_check clock_timestamp current_query currval gen_random_bytes gen_random_uuid
      gen_salt halcyon_cron_caller halcyon_cron_origin lastval nextval pg_advisory_lock
      pg_advisory_lock_shared pg_advisory_unlock pg_advisory_unlock_all pg_advisory_unlock_shared
      pg_advisory_xact_lock pg_advisory_xact_lock_shared pg_blocking_pids
      pg_collation_actual_version pg_current_wal_flush_lsn pg_current_wal_insert_lsn
      pg_current_wal_lsn pg_database_collation_actual_version pg_database_size pg_export_snapshot
      pg_indexes_size pg_is_in_recovery pg_is_wal_replay_paused pg_jit_available pg_last_wal_receive_lsn
      pg_last_wal_replay_lsn pg_last_xact_replay_timestamp pg_logical_emit_message
      pg_notification_queue_usage pg_notify pg_partition_ancestors pg_partition_tree
      pg_relation_size pg_sequence_last_value pg_sleep pg_sleep_for pg_sleep_until
      pg_stat_clear_snapshot pg_stat_force_next_flush pg_stat_statements pg_table_size pg_tablespace_size
      pg_total_relation_size pg_try_advisory_lock pg_try_advisory_lock_shared
      pg_try_advisory_xact_lock pg_try_advisory_xact_lock_shared pgp_sym_encrypt
      pgp_sym_encrypt_bytea random set_config set_limit setseed setval timeofday uuid_generate_v1
      uuid_generate_v1mc uuid_generate_v4
      """;

  private final List<Function> volatiles =
      Functions.all().stream()
          .filter(each -> each.volatility() == Function.Volatility.VOLATILE && Kernels.has(each))
          .toList();

  @Test
  void everyVolatileFunctionIsAuditedOrKnownToNeedNoRecord() {
    assertThat(volatiles)
        .filteredOn(each -> !AdministrativeFunctions.CLASSES.containsKey(each.implementation()))
        .map(Function::name)
        .isSubsetOf(UNAUDITED.strip().split("\\s+"));
  }

  @Test
  void everyAuditedFunctionExists() {
    assertThat(volatiles)
        .map(Function::implementation)
        .containsAll(AdministrativeFunctions.CLASSES.keySet());
  }
}
