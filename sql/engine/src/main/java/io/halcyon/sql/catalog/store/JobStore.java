package io.halcyon.sql.catalog.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType.Scalar;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LockingAccess;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageWrites;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores jobs next to the catalog, on its shard.
///
/// Keys: `table 1 | index 13 | id (4)` holds the {@link Job} as JSON. `table 1 | index 14 | id (4)`
/// holds its {@link JobRun}, which is separate so that lease renewals do not conflict with the
/// job's final transaction. `table 1 | index 15` holds the last id (4). Stateless.
public final class JobStore {
  /// How long a finished job is retained.
  static final Duration RETENTION = Duration.ofDays(7);

  private static final String ERASED = "the error message was erased";

  private JobStore() {}

  /// Allocates the id of a new job.
  public static int allocateId(LockingAccess transaction) {
    // The counter stores the last id, not the next.
    return CatalogStore.allocate(transaction, CatalogIndex.NEXT_JOB, 0, 1) + 1;
  }

  /// Returns a job; null if it does not exist or its retention has expired.
  public static @Nullable Job job(StorageReads transaction, int id) {
    byte[] value = transaction.getValidated(key(CatalogIndex.JOBS, id));
    return value == null ? null : parse(value, Job.class);
  }

  /// Returns a job's progress; null if that record has been removed.
  public static @Nullable JobRun run(StorageReads transaction, int id) {
    byte[] value = transaction.getValidated(key(CatalogIndex.JOB_RUNS, id));
    return value == null ? null : parse(value, JobRun.class);
  }

  /// Returns all jobs, the oldest first.
  public static List<Job> jobs(StorageReads transaction) {
    List<Job> all = new ArrayList<>();
    PrefixScan.forEach(
        transaction,
        CatalogIndex.JOBS.key().toBytes(),
        (_, value) -> all.add(parse(value, Job.class)));
    return all;
  }

  /// Returns whether a job has to wait for another one.
  public static boolean mustWait(StorageReads transaction, Job job) {
    return runs(transaction).keySet().stream()
        .flatMap(id -> Stream.ofNullable(job(transaction, id)))
        .anyMatch(job::mustWaitFor);
  }

  /// Returns all runs, by job id. A run may still exist after its job has ended.
  public static Map<Integer, JobRun> runs(StorageReads transaction) {
    Map<Integer, JobRun> all = new TreeMap<>();
    PrefixScan.forEach(
        transaction,
        runsPrefix(),
        (key, value) -> {
          KeyDecoder columns = new KeyDecoder(key);
          var _ = columns.tablePrefix(CatalogIndex.JOB_RUNS.number());
          Object id = columns.next(Scalar.INT4, KeyOrder.ASC_NULLS_LAST);
          all.put((Integer) Objects.requireNonNull(id), parse(value, JobRun.class));
        });
    return all;
  }

  /// Returns the jobs of a kind that have not ended, the oldest first.
  public static List<JobReport> unfinished(StorageReads transaction, JobKind<?> kind) {
    return Lists.filter(unfinished(transaction), each -> kind.includes(each.job()));
  }

  public static List<JobReport> unfinished(StorageReads transaction) {
    List<JobReport> found = new ArrayList<>();
    runs(transaction)
        .forEach((id, run) -> {
          Job job = job(transaction, id);
          if (job != null && job.end() == null) {
            found.add(new JobReport(job, run));
          }
        });
    return found;
  }

  /// Stores a job that has no owner, so that the first process to find it takes it over.
  public static void putUnowned(StorageWrites transaction, Job job) {
    put(transaction, job);
    putRun(transaction, job.id(), JobRun.FIRST);
  }

  /// Returns the key prefix of all runs.
  public static byte[] runsPrefix() {
    return CatalogIndex.JOB_RUNS.key().toBytes();
  }

  public static void put(StorageWrites transaction, Job job) {
    transaction.put(key(CatalogIndex.JOBS, job.id()), format(job));
  }

  public static void putRun(StorageWrites transaction, int id, JobRun run) {
    transaction.put(key(CatalogIndex.JOB_RUNS, id), format(run));
  }

  public static void removeRun(StorageWrites transaction, int id) {
    transaction.delete(key(CatalogIndex.JOB_RUNS, id));
  }

  /// Removes the run of a job that the transaction ends, without a conflict with the renewals since
  /// its snapshot. A later renewal fails, because it validates its read of the job.
  public static void removeRunWithEnd(StorageWrites transaction, int id) {
    transaction.putDerived(key(CatalogIndex.JOB_RUNS, id), null);
  }

  /// Ends a job that the transaction has read.
  ///
  /// @param problem null if the job succeeded
  public static void end(
      ReadsAndWrites transaction, Job job, long rows, @Nullable SqlError problem) {
    end(transaction, job, rows, List.of(), problem);
  }

  /// Like the other `end`, for a job that may have drawn values from sequences.
  public static void end(
      ReadsAndWrites transaction,
      Job job,
      long rows,
      List<DrawnValue> drawn,
      @Nullable SqlError problem) {
    putEnded(
        transaction,
        job,
        new Job.End(transaction.readTimestamp(), rows, stored(problem), drawn, null));
  }

  /// Like the other `end`, for a job with a task.
  public static void end(
      ReadsAndWrites transaction, Job job, JobProgress last, @Nullable SqlError problem) {
    putEnded(
        transaction,
        job,
        new Job.End(transaction.readTimestamp(), last.rows(), stored(problem), List.of(), last));
  }

  private static Job.@Nullable StoredError stored(@Nullable SqlError problem) {
    return problem == null ? null : Job.StoredError.of(problem);
  }

  private static void putEnded(StorageWrites transaction, Job job, Job.End end) {
    JobTask task = job.task();
    Duration retention = task == null ? RETENTION : Duration.ofSeconds(task.retentionSeconds());
    byte[] key = key(CatalogIndex.JOBS, job.id());
    if (retention.isZero()) {
      transaction.delete(key);
    } else {
      transaction.putWithTtl(key, format(job.ended(end)), retention);
    }
  }

  /// Removes the text of a failed job's error, which may quote a row.
  public static void eraseError(StorageWrites transaction, Job job) {
    Job.End end = job.end();
    Job.StoredError problem = end == null ? null : end.problem();
    if (end != null && problem != null && !problem.message().equals(ERASED)) {
      Job.StoredError erased = stored(new SqlError(problem.sqlState(), ERASED));
      putEnded(
          transaction,
          job,
          new Job.End(end.timestamp(), end.rows(), erased, end.drawn(), end.progress()));
    }
  }

  private static byte[] key(CatalogIndex index, int id) {
    return index.key().appendInt4(id, KeyOrder.ASC_NULLS_LAST).distributedBy(0, 0).toBytes();
  }

  static byte[] format(Object value) {
    try {
      return DescriptorCodec.JSON.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a job that is no JSON", e);
    }
  }

  static <T> T parse(byte[] json, Class<T> type) {
    try {
      return DescriptorCodec.JSON.readValue(json, type);
    } catch (IOException e) {
      throw new SqlError(
          SqlState.DATA_CORRUPTED, "the record of a job is damaged: " + e.getMessage());
    }
  }
}
