package io.halcyon.router.rpc;

import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.BackupGrpc;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.BeginTablesRequest;
import io.halcyon.proto.v1.BeginTablesResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import io.halcyon.proto.v1.FinishTablesRequest;
import io.halcyon.proto.v1.FinishTablesResponse;
import io.halcyon.proto.v1.GetBackupJobRequest;
import io.halcyon.proto.v1.GetBackupJobResponse;
import io.halcyon.proto.v1.KeepTablesRequest;
import io.halcyon.proto.v1.KeepTablesResponse;
import io.halcyon.proto.v1.LoadRequest;
import io.halcyon.proto.v1.LoadResponse;
import io.halcyon.proto.v1.StartBackupJobRequest;
import io.halcyon.proto.v1.StartBackupJobResponse;
import io.halcyon.router.access.Caller;
import io.halcyon.router.backup.BackupJobs;
import io.halcyon.router.backup.Exporter;
import io.halcyon.router.backup.Loader;
import io.halcyon.router.backup.TableRestores;
import io.halcyon.rpc.Failures;
import java.util.function.Supplier;

/// The public Backup service. Blocks: each call on a virtual thread of its own.
final class BackupService extends BackupGrpc.BackupImplBase {
  private final Exporter exporter;
  private final Loader loader;
  private final TableRestores tables;
  private final BackupJobs jobs;

  BackupService(Exporter exporter, Loader loader, TableRestores tables, BackupJobs jobs) {
    this.jobs = jobs;
    this.exporter = exporter;
    this.loader = loader;
    this.tables = tables;
  }

  @Override
  public void beginExport(
      BeginExportRequest request, StreamObserver<BeginExportResponse> observer) {
    answer(observer, () -> tables.beginExport(exporter, request));
  }

  @Override
  public void export(ExportRequest request, StreamObserver<ExportResponse> observer) {
    Caller caller = AuthInterceptor.caller();
    answer(observer, () -> exporter.page(request, caller));
  }

  @Override
  public void load(LoadRequest request, StreamObserver<LoadResponse> observer) {
    answer(observer, () -> loader.load(request));
  }

  @Override
  public void beginTables(
      BeginTablesRequest request, StreamObserver<BeginTablesResponse> observer) {
    answer(observer, () -> tables.begin(request));
  }

  @Override
  public void keepTables(KeepTablesRequest request, StreamObserver<KeepTablesResponse> observer) {
    answer(observer, () -> tables.keep(request));
  }

  @Override
  public void finishTables(
      FinishTablesRequest request, StreamObserver<FinishTablesResponse> observer) {
    answer(observer, () -> tables.finish(request));
  }

  @Override
  public void startBackupJob(
      StartBackupJobRequest request, StreamObserver<StartBackupJobResponse> observer) {
    Caller caller = AuthInterceptor.caller();
    answer(observer, () -> jobs.start(request, caller));
  }

  @Override
  public void getBackupJob(
      GetBackupJobRequest request, StreamObserver<GetBackupJobResponse> observer) {
    answer(observer, () -> jobs.get(request));
  }

  private static <R> void answer(StreamObserver<R> observer, Supplier<R> work) {
    R response;
    try {
      response = work.get();
    } catch (HalcyonException e) {
      observer.onError(Failures.exception(e.failure()));
      return;
    }
    observer.onNext(response);
    observer.onCompleted();
  }
}
