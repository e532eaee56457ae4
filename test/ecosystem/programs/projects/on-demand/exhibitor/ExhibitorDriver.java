package projects;

import com.netflix.exhibitor.core.*;
import com.netflix.exhibitor.core.config.*;
import com.netflix.exhibitor.core.config.none.NoneConfigProvider;
import com.netflix.exhibitor.core.controlpanel.ControlPanelTypes;
import com.netflix.exhibitor.core.servo.ServoRegistration;
import com.netflix.servo.*;
import com.netflix.servo.monitor.*;
import java.nio.file.*;
import java.util.*;

/** One Exhibitor for each member, without its web server. Arguments: a directory, then the members' client ports. */
public final class ExhibitorDriver {
  private static final int POLL_MS = 500;

  private final Exhibitor exhibitor;
  private final MonitorRegistry gauges = new BasicMonitorRegistry();

  private ExhibitorDriver(Path directory, String port) throws Exception {
    Files.createDirectories(directory);
    Properties settings = DefaultProperties.get(null);
    settings.putAll(Map.of(
        "com.netflix.exhibitor.client-port", port,
        "com.netflix.exhibitor.check-ms", String.valueOf(POLL_MS),
        "com.netflix.exhibitor.zookeeper-install-directory", directory.toString(),
        "com.netflix.exhibitor.zookeeper-data-directory", directory.toString()));
    ExhibitorArguments arguments = ExhibitorArguments.builder()
        .thisJVMHostname("127.0.0.1")
        .restPort(1) // Required, but nothing listens on it or calls it.
        .preferencesPath(directory.resolve("preferences").toString())
        .servoRegistration(new ServoRegistration(gauges, POLL_MS))
        .build();
    exhibitor = new Exhibitor(new NoneConfigProvider(directory.toString(), settings), null, null, arguments);
    // Monitoring only. To restart a member, Exhibitor kills any ZooKeeper JVM that it finds on the machine.
    for (ControlPanelTypes type : ControlPanelTypes.values()) exhibitor.getControlPanelValues().set(type, false);
    exhibitor.start();
  }

  public static void main(String[] args) throws Exception {
    List<ExhibitorDriver> members = new ArrayList<>();
    for (int at = 1; at < args.length; at++) members.add(new ExhibitorDriver(Path.of(args[0], args[at]), args[at]));
    Commands.serve(words -> switch (words[0]) {
      case "states" -> members.stream().map(ExhibitorDriver::state).toList();
      case "gauges" -> members.get(Integer.parseInt(words[1]) - 1).gauges();
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    });
  }

  private String state() {
    var monitor = exhibitor.getMonitorRunningInstance();
    return monitor.getCurrentInstanceState().getDescription() + (monitor.isCurrentlyLeader() ? ", leader" : "");
  }

  private Map<String, Object> gauges() {
    Map<String, Object> values = new TreeMap<>();
    for (Monitor<?> group : gauges.getRegisteredMonitors()) {
      for (Monitor<?> each : ((CompositeMonitor<?>) group).getMonitors()) values.put(each.getConfig().getName(), each.getValue());
    }
    return values;
  }
}
