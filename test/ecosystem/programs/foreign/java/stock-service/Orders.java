package shop;

import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** A Spring Boot service that knows nothing of Corral or ZooKeeper. */
@SpringBootApplication
@RestController
public class Orders {
  @Value("${id}") String id;
  @Value("${greeting}") String greeting;
  @Value("${workers}") int workers;

  @GetMapping("/work")
  Map<String, Object> work(@RequestParam(name = "ms", defaultValue = "0") long ms) throws InterruptedException {
    Thread.sleep(ms);
    return Map.of("id", id, "pid", ProcessHandle.current().pid(), "greeting", greeting);
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Orders.class, arguments);
  }
}
