package shop;

import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves its greeting and the instances that it discovers. */
@SpringBootApplication
@RestController
public class Shop {
  private final Environment environment;
  private final DiscoveryClient discovery;

  Shop(Environment environment, DiscoveryClient discovery) {
    this.environment = environment;
    this.discovery = discovery;
  }

  @GetMapping("/")
  Map<String, Object> seen() {
    return Map.of(
        "port", environment.getProperty("server.port", Integer.class),
        "greeting", environment.getProperty("greeting", ""),
        "currency", environment.getProperty("pay.currency", ""),
        "stock", discovery.getInstances("shop-stock").size());
  }

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }
}
