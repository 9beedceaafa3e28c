package io.halcyon.router.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.halcyon.backup.create.ExportTask;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.parts.Part;
import io.halcyon.backup.restore.LoadTask;
import io.halcyon.backup.restore.ReplayTask;
import io.halcyon.backup.restore.VerifyTask;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageWrites;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// Stores the shared state of one backup or restore job, as JSON.
///
/// Keys, after `table 1 | index 43 | kind (4) | job (4)`:
///
/// | Kind | Rest | Value |
/// |---|---|---|
/// | 1 | | the running {@link Stage} |
/// | 2 | name, chunk (4) | a decision, or the stage's task; compressed |
/// | 3 | router (8) | a router's {@link Share} |
/// | 4 | id (8) | a {@link LeasedPart} |
/// | 5 | task (8), name | a finished file |
///
/// Parts and files contain keys, so those of a placement group are stored in that group. Immutable.
record PartStore(int job) {
  private static final int STAGE = 1;
  private static final int DECISION = 2;
  private static final int SHARE = 3;
  private static final int PART = 4;
  private static final int FILE = 5;
  private static final int CHUNK_BYTES = 512 << 10;
  private static final KeyOrder ORDER = KeyOrder.ASC_NULLS_LAST;

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .registerSubtypes(ExportTask.class, VerifyTask.class, LoadTask.class, ReplayTask.class)
          .build();

  /// The stage whose parts routers may claim.
  ///
  /// @param task random; it differs from that of every other stage
  /// @param problem why a part has failed, until the job's owner has dealt with it
  record Stage(int job, long task, @Nullable PartProblem problem) {}

  /// A part with its lease.
  ///
  /// @param holder random for each claim; 0 if no router works on the part
  /// @param router without a holder, the router that may claim it before `until`; 0 for none
  /// @param until the holder writes nothing to the cluster above this timestamp, and no other
  ///   router claims the part below it
  record LeasedPart(long id, Part part, long holder, long router, long until) {
    static LeasedPart free(long id, Part part) {
      return new LeasedPart(id, part, 0, 0, 0);
    }

    boolean isReservedFor(long claimant) {
      return holder == 0 && router == claimant;
    }

    /// Returns whether writes of a holder may still be applied at a timestamp.
    boolean mayWriteAt(long timestamp) {
      return until >= timestamp && (holder != 0 || router == 0);
    }
  }

  /// What a router's finished steps have done.
  ///
  /// @param records exported or loaded
  /// @param bytes read from shards or files
  record Share(String address, long records, long bytes) {}

  /// Returns the key prefix of the stages of all jobs.
  static byte[] stagesPrefix() {
    return CatalogIndex.JOB_PARTS.key().appendInt4(STAGE, ORDER).toBytes();
  }

  static List<Stage> stages(StorageReads transaction) {
    return all(transaction, stagesPrefix(), Stage.class);
  }

  @Nullable Stage stage(StorageReads transaction) {
    return get(transaction, key(0, STAGE), Stage.class);
  }

  void put(StorageWrites transaction, Stage stage) {
    transaction.put(whole(key(0, STAGE)), format(stage));
  }

  void removeStage(StorageWrites transaction) {
    transaction.delete(whole(key(0, STAGE)));
  }

  @Nullable LeasedPart part(StorageReads transaction, LeasedPart known) {
    return get(transaction, key(known), LeasedPart.class);
  }

  List<LeasedPart> parts(StorageReads transaction, List<Integer> groups) {
    return groups.stream()
        .flatMap(group -> all(transaction, key(group, PART).toBytes(), LeasedPart.class).stream())
        .toList();
  }

  boolean hasParts(StorageReads transaction, List<Integer> groups) {
    return Lists.any(groups, group -> !firstKeys(transaction, key(group, PART), 1).isEmpty());
  }

  void put(StorageWrites transaction, LeasedPart part) {
    transaction.put(whole(key(part)), format(part));
  }

  void remove(StorageWrites transaction, LeasedPart part) {
    transaction.delete(whole(key(part)));
  }

  void addFile(StorageWrites transaction, int group, long task, DataFile file) {
    KeyEncoder key = named(key(group, FILE).appendInt8(task, ORDER), file.name());
    transaction.put(whole(key), format(file));
  }

  List<DataFile> files(StorageReads transaction, int group, long task) {
    return all(transaction, key(group, FILE).appendInt8(task, ORDER).toBytes(), DataFile.class);
  }

  /// Removes some files of a group; returns whether there were any.
  boolean removeSomeFiles(ReadsAndWrites transaction, int group) {
    List<byte[]> keys = firstKeys(transaction, key(group, FILE), PrefixScan.PAGE);
    keys.forEach(transaction::delete);
    return !keys.isEmpty();
  }

  void addShare(ReadsAndWrites transaction, long router, Share more) {
    Share before = get(transaction, key(0, SHARE).appendInt8(router, ORDER), Share.class);
    Share sum =
        before == null
            ? more
            : new Share(
                more.address(), before.records() + more.records(), before.bytes() + more.bytes());
    transaction.put(whole(key(0, SHARE).appendInt8(router, ORDER)), format(sum));
  }

  List<Share> shares(StorageReads transaction) {
    return all(transaction, key(0, SHARE).toBytes(), Share.class);
  }

  /// Returns the stored form of a decision; empty if there is none.
  byte[] decision(StorageReads transaction, String name) {
    var chunks = new ByteArrayOutputStream();
    PrefixScan.forEach(
        transaction, decisionKey(name).toBytes(), (_, chunk) -> chunks.writeBytes(chunk));
    return chunks.toByteArray();
  }

  void putDecision(ReadsAndWrites transaction, String name, byte[] stored) {
    removeAll(transaction, decisionKey(name));
    for (int from = 0; from < stored.length; from += CHUNK_BYTES) {
      transaction.put(
          whole(decisionKey(name).appendInt4(from / CHUNK_BYTES, ORDER)),
          Arrays.copyOfRange(stored, from, Math.min(stored.length, from + CHUNK_BYTES)));
    }
  }

  void removeDecisionsAndShares(ReadsAndWrites transaction) {
    removeAll(transaction, key(0, DECISION));
    removeAll(transaction, key(0, SHARE));
  }

  static byte[] compress(Object decision) {
    var stored = new ByteArrayOutputStream();
    try {
      JSON.writeValue(new GZIPOutputStream(stored), decision);
    } catch (IOException e) {
      throw new IllegalStateException("a decision that is no JSON", e);
    }
    return stored.toByteArray();
  }

  static <T> T expand(byte[] stored, Class<T> type) {
    try {
      return JSON.readValue(new GZIPInputStream(new ByteArrayInputStream(stored)), type);
    } catch (IOException e) {
      throw damaged(e);
    }
  }

  private KeyEncoder key(int group, int kind) {
    return CatalogIndex.JOB_PARTS.keyIn(group).appendInt4(kind, ORDER).appendInt4(job, ORDER);
  }

  private KeyEncoder key(LeasedPart part) {
    return key(part.part().group(), PART).appendInt8(part.id(), ORDER);
  }

  private KeyEncoder decisionKey(String name) {
    return named(key(0, DECISION), name);
  }

  private static KeyEncoder named(KeyEncoder key, String name) {
    byte[] bytes = name.getBytes(UTF_8);
    return key.appendBytes(bytes, 0, bytes.length, ORDER);
  }

  private static byte[] whole(KeyEncoder key) {
    return key.distributedBy(0, 0).toBytes();
  }

  private static List<byte[]> firstKeys(StorageReads transaction, KeyEncoder prefix, int limit) {
    var request = new StorageReads.ScanRequest(PrefixScan.range(prefix.toBytes()), limit, false, null, 0);
    return transaction.scan(request).keys();
  }

  private static void removeAll(ReadsAndWrites transaction, KeyEncoder prefix) {
    PrefixScan.forEach(transaction, prefix.toBytes(), (key, _) -> transaction.delete(key));
  }

  private static <T> @Nullable T get(StorageReads transaction, KeyEncoder key, Class<T> type) {
    byte[] value = transaction.getValidated(whole(key));
    return value == null ? null : parse(value, type);
  }

  private static <T> List<T> all(StorageReads transaction, byte[] prefix, Class<T> type) {
    List<T> all = new ArrayList<>();
    PrefixScan.forEach(transaction, prefix, (_, value) -> all.add(parse(value, type)));
    return all;
  }

  private static byte[] format(Object value) {
    try {
      return JSON.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new IllegalStateException("a part that is no JSON", e);
    }
  }

  private static <T> T parse(byte[] json, Class<T> type) {
    try {
      return JSON.readValue(json, type);
    } catch (IOException e) {
      throw damaged(e);
    }
  }

  private static SqlError damaged(IOException e) {
    return new SqlError(SqlState.DATA_CORRUPTED, "the record of a job's part is damaged: " + e.getMessage());
  }
}
