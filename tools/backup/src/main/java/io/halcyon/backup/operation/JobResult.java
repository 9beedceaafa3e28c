package io.halcyon.backup.operation;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.halcyon.backup.restore.RestoreRun;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.router.sql.SystemQueries.Result;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a backup or restore job has done. The job stores it as JSON.
///
/// @param place the location that was written or read
/// @param bytesByRouter how much each router has read, by its address
@JsonInclude(JsonInclude.Include.NON_NULL)
public record JobResult(
    String place,
    @Nullable BackupSummary backup,
    RestoreRun.@Nullable Result restore,
    Map<String, Long> bytesByRouter) {
  /// Returns the packed timestamp of the data.
  public long timestamp() {
    return backup != null
        ? HlcTimestamp.parse(backup.timestamp()).packed()
        : Objects.requireNonNull(restore).timestamp();
  }

  /// Returns what the user should know besides the counts.
  public List<String> notices() {
    return backup != null ? backup.warnings() : Objects.requireNonNull(restore).notes();
  }

  /// Ignores what a later release may have added.
  public static JobResult parse(String json) throws IOException {
    return JsonMapper.builder()
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .build()
        .readValue(json, JobResult.class);
  }
}
