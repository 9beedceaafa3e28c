package io.halcyon.clients.applications;

import org.apache.ibatis.datasource.pooled.PooledDataSource;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.ProcessEngineConfiguration;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;

/// Flowable's process engine in this JVM, with its default connection pool and history level.
record Flowable(ProcessEngine engine) implements Application {
  static Flowable start(Database database) {
    return new Flowable(
        new StandaloneProcessEngineConfiguration()
            .setDisableIdmEngine(true)
            .setDisableEventRegistry(true)
            .setJdbcDriver("org.postgresql.Driver")
            .setJdbcUrl(database.jdbcUrl())
            .setJdbcUsername(database.user())
            .setDatabaseSchemaUpdate(ProcessEngineConfiguration.DB_SCHEMA_UPDATE_TRUE)
            .setCreateDiagramOnDeploy(false)
            .buildProcessEngine());
  }

  @Override
  public Workload prepare(String name) {
    return new FlowableWorkload(engine, name);
  }

  @Override
  public void renewConnections() {
    ((PooledDataSource) engine.getProcessEngineConfiguration().getDataSource()).forceCloseAll();
  }

  @Override
  public void close() {
    engine.close();
  }
}
