package io.halcyon.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Time;

/// A real Kafka of one broker, in this process.
final class KafkaBroker implements AutoCloseable {
  static final int PARTITIONS = 3;

  private final String address;
  private final Properties settings = new Properties();
  private KafkaRaftServer server;

  KafkaBroker(Path directory) throws IOException {
    String text;
    try (var clients = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var controller = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      address = "127.0.0.1:" + clients.getLocalPort();
      text =
          """
          process.roles=broker,controller
          node.id=1
          listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
          controller.quorum.voters=1@%2$s
          controller.listener.names=CONTROLLER
          log.dirs=%3$s
          num.partitions=%4$d
          auto.create.topics.enable=false
          log.cleaner.dedupe.buffer.size=2097152
          transaction.state.log.num.partitions=1
          transaction.state.log.replication.factor=1
          transaction.state.log.min.isr=1
          """
              .formatted(
                  address,
                  "127.0.0.1:" + controller.getLocalPort(),
                  directory.resolve("logs"),
                  PARTITIONS);
    }
    Path file = Files.writeString(directory.resolve("server.properties"), text);
    String[] format = {"format", "--config=" + file, "--cluster-id=" + Uuid.randomUuid()};
    assertThat(StorageTool.execute(format, System.out)).isZero();
    settings.load(new StringReader(text));
    server = started();
  }

  private KafkaRaftServer started() {
    var started = new KafkaRaftServer(KafkaConfig.fromProps(settings), Time.SYSTEM);
    started.startup();
    return started;
  }

  /// Starts it again after {@link #close}, with its address and data.
  void restart() {
    server = started();
  }

  void limitMessages(String topic, int bytes) throws ExecutionException, InterruptedException {
    var limit = new ConfigEntry("max.message.bytes", Integer.toString(bytes));
    try (Admin admin = admin()) {
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.TOPIC, topic),
                  List.of(new AlterConfigOp(limit, AlterConfigOp.OpType.SET))))
          .all()
          .get();
    }
  }

  TransactionState transaction(String id) throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      return admin.describeTransactions(List.of(id)).description(id).get().state();
    }
  }

  String address() {
    return address;
  }

  Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", address));
  }

  /// Returns how many records a partition has got, committed or not.
  long end(TopicPartition partition) throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      return admin
          .listOffsets(Map.of(partition, OffsetSpec.latest()))
          .partitionResult(partition)
          .get()
          .offset();
    }
  }

  /// Returns what is committed, partition by partition; no transaction may be open.
  List<ConsumerRecord<String, String>> committed(String topic)
      throws ExecutionException, InterruptedException {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            address,
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            20);
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (var reader =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      for (int i = 0; i < PARTITIONS; i++) {
        var partition = new TopicPartition(topic, i);
        reader.assign(List.of(partition));
        long end = end(partition);
        while (reader.position(partition) < end) {
          reader.poll(Duration.ofMillis(50)).forEach(records::add);
        }
      }
    }
    return records;
  }

  @Override
  public void close() {
    server.shutdown();
    server.awaitShutdown();
  }
}
