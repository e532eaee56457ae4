package projects;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

/** Kafka's admin client, producer and consumer. The argument is the bootstrap address list. */
public final class KafkaDriver {
  private static final int TIMEOUT_MS = 120_000;

  private final Map<String, Object> settings;
  private final Admin admin;
  private final Producer<String, String> producer;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final ExecutorService writer = Executors.newSingleThreadExecutor();
  private Future<?> writing;
  private volatile boolean isWriting;

  private KafkaDriver(String brokers) {
    settings = Map.of(
        "bootstrap.servers", brokers,
        // By default the admin client keeps its first list of brokers for five minutes, and is stranded if those in it are killed.
        "metadata.max.age.ms", 500,
        "enable.metrics.push", false,
        "acks", "all",
        "request.timeout.ms", TIMEOUT_MS,
        "default.api.timeout.ms", TIMEOUT_MS,
        "max.block.ms", TIMEOUT_MS,
        "delivery.timeout.ms", 2 * TIMEOUT_MS);
    admin = Admin.create(settings);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  public static void main(String[] args) throws Exception {
    Commands.serve(new KafkaDriver(args[0])::run);
  }

  private Object run(String[] words) throws Exception {
    return switch (words[0]) {
      case "brokers" -> admin.describeCluster().nodes().get().stream().map(Node::id).sorted().toList();
      case "controller" -> admin.describeCluster().controller().get().id();
      case "topics" -> new TreeSet<>(admin.listTopics().names().get());
      case "create" -> admin.createTopics(List.of(new NewTopic(words[1], 2, Short.parseShort(words[2])))).all().get();
      case "delete" -> admin.deleteTopics(List.of(words[1])).all().get();
      case "configure" -> configure(words[1], words[2], words[3]);
      case "leaders" -> partitions(words[1]).stream().map(each -> each.leader().id()).sorted().toList();
      case "in-sync" -> partitions(words[1]).stream().map(each -> each.isr().stream().map(Node::id).sorted().toList()).toList();
      case "send" -> sendToEachPartition(words[1], Integer.parseInt(words[2]));
      case "start-writing" -> startWriting(words[1]);
      case "acknowledged" -> acknowledged.size();
      case "stop-writing" -> stopWriting();
      case "read" -> read(words[1]);
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    };
  }

  private List<TopicPartitionInfo> partitions(String topic) throws Exception {
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions();
  }

  private Object configure(String topic, String key, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
  }

  /** For each partition, "accepted" or the name of the broker's error. */
  private List<String> sendToEachPartition(String topic, int length) throws Exception {
    List<String> outcomes = new ArrayList<>();
    for (var each : partitions(topic)) {
      try {
        producer.send(new ProducerRecord<>(topic, each.partition(), null, "x".repeat(length))).get();
        outcomes.add("accepted");
      } catch (ExecutionException error) {
        outcomes.add(error.getCause().getClass().getSimpleName());
      }
    }
    return outcomes;
  }

  /** Writes to both partitions in turn. A failed write ends it, and fails `stop-writing`. */
  private Object startWriting(String topic) {
    isWriting = true;
    writing = writer.submit(() -> {
      while (isWriting) {
        int number = acknowledged.size();
        String value = "message-" + number;
        producer.send(new ProducerRecord<>(topic, number % 2, null, value)).get();
        acknowledged.add(value);
        Thread.sleep(100);
      }
      return null;
    });
    return null;
  }

  private Set<String> stopWriting() throws Exception {
    isWriting = false;
    writing.get();
    return new TreeSet<>(acknowledged);
  }

  /** All values of the topic, sorted, with any duplicates. */
  private List<String> read(String topic) throws Exception {
    var all = partitions(topic).stream().map(each -> new TopicPartition(topic, each.partition())).toList();
    List<String> values = new ArrayList<>();
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(all);
      consumer.seekToBeginning(all);
      var ends = consumer.endOffsets(all);
      while (all.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        consumer.poll(Duration.ofMillis(500)).forEach(record -> values.add(record.value()));
      }
    }
    Collections.sort(values);
    return values;
  }
}
