package io.halcyon.cli.backup;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.CatalogKeys;
import io.halcyon.backup.continuous.Archive;
import io.halcyon.backup.continuous.Timeline;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.parts.LocalExecution;
import io.halcyon.backup.restore.Chain;
import io.halcyon.backup.restore.Comparison;
import io.halcyon.backup.restore.RestorePoint;
import io.halcyon.backup.restore.VerifyTask;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.restore.LiveKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Checks the files of a backup, without a cluster.
@Command(
    name = "verify",
    header = "Verifies every checksum of a backup and of its base backups.",
    description = "A continuous backup must also have no gap.")
final class VerifyBackupCommand implements Callable<Integer> {
  @Mixin private final BackupCommand.Output output = new BackupCommand.Output();
  @Mixin private final BackupLocationOptions locations = new BackupLocationOptions();
  private final Terminal terminal;
  private int backups;
  private long records;
  private long bytes;

  @Parameters(paramLabel = "PLACE", description = "The backup's directory or s3://BUCKET/PATH.")
  private String place = "";

  @Option(
      names = "--against",
      paramLabel = "PLACE",
      description = "Also require the same data as in this other backup, at its timestamp.")
  private @Nullable String against;

  VerifyBackupCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (locations;
        var progress = new Progress(terminal, "records")) {
      BackupDirectory backup = locations.at(place);
      Archive archive = new Archive(backup);
      long timestamp =
          archive.exists()
              ? verify(archive.timeline(), progress)
              : verify(Chain.of(backup), progress);
      Row row =
          Row.of("place", backup.store().place())
              .with("backups", backups)
              .with("timestamp", new HlcTimestamp(timestamp).toString())
              .with("records", records)
              .with("bytes", bytes);
      String text =
          "whole: %,d records of %d backup%s, %s"
              .formatted(
                  records,
                  backups,
                  backups == 1 ? "" : "s",
                  Reports.speed(bytes, progress.elapsed()));
      if (against != null) {
        long keys = compare(backup, RestorePoint.of(locations.at(against), 0));
        row = row.with("compared", keys);
        text += "; %,d keys are as in %s".formatted(keys, against);
      }
      progress.clear();
      new Printer(terminal, output.format).single(row, text);
      return 0;
    }
  }

  private long verify(Chain chain, Progress progress) throws IOException, InterruptedException {
    BackupDirectory newest = chain.links().getLast().directory();
    VerifyTask.verify(
        new LocalExecution<>(VerifyTask.NO_CLUSTER, newest, progress::at), chain, _ -> true);
    records += chain.records();
    backups += chain.links().size();
    bytes += chain.recordBytes();
    return chain.newest().timestamp();
  }

  private long verify(Timeline timeline, Progress progress)
      throws IOException, InterruptedException {
    long latest = timeline.latest();
    for (Timeline.Full full : timeline.fulls()) {
      var _ = verify(Chain.of(full.directory()), progress);
    }
    for (Timeline.Window window : timeline.windows()) {
      RestorePoint.of(
              timeline.archive(),
              timeline.baseOf(window.from()),
              timeline.between(window.from(), window.to()),
              window.to())
          .forEachChange(record -> {
            bytes += RecordWriter.HEADER_BYTES + record.keyLength() + record.valueLength();
            progress.at(++records, -1);
          });
    }
    if (!timeline.problems().isEmpty()) {
      throw new BackupException(
          String.join("; ", timeline.problems()) + "; the other moments can be restored");
    }
    return latest;
  }

  private static long compare(BackupDirectory backup, RestorePoint reference)
      throws IOException, InterruptedException {
    List<SavedCatalog.Row> rows = new ArrayList<>();
    for (RecordReader record = new RecordReader(reference.catalog()); record.next(); ) {
      rows.add(new SavedCatalog.Row(record.key(), record.value()));
    }
    LiveKeys live = new LiveKeys(SavedCatalog.read(rows));
    RestorePoint point = RestorePoint.of(backup, reference.timestamp());
    boolean sameCatalog =
        point.chain().newest().hasOwnCatalog() == reference.chain().newest().hasOwnCatalog();
    return Comparison.requireEqual(
        point,
        reference,
        record ->
            CatalogKeys.contain(record)
                ? sameCatalog
                : !record.isSql() || live.contains(record.key()));
  }
}
