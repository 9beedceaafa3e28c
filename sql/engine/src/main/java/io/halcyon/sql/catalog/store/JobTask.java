package io.halcyon.sql.catalog.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// What a job has to do, if it is neither a schema change nor a subscription. Immutable.
///
/// @param specification JSON of the kind's specification record
/// @param target what the job works on, such as a destination and a path; only shown and compared
/// @param role the id of the submitter's role, which survives a renaming; 0 if it has no role
/// @param retentionSeconds how long the job's record is kept after its end
/// @param stopping the error with which the job ends once it has cleaned up; null until it is
///   canceled or fails
public record JobTask(
    String kind,
    String specification,
    String target,
    int role,
    JobKind.Lifetime lifetime,
    long retentionSeconds,
    @JsonInclude(JsonInclude.Include.NON_NULL) Job.@Nullable StoredError stopping) {

  JobTask stoppingWith(Job.@Nullable StoredError problem) {
    return new JobTask(kind, specification, target, role, lifetime, retentionSeconds, problem);
  }

  static String json(Object value) {
    return new String(JobStore.format(value), StandardCharsets.UTF_8);
  }

  static <T> T parse(String json, Class<T> type) {
    return JobStore.parse(json.getBytes(StandardCharsets.UTF_8), type);
  }
}
