import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.config.server.EnableConfigServer;

/** A stock Spring Cloud Config Server. Its settings are the arguments. It runs until its input is closed. */
@EnableAutoConfiguration
@EnableConfigServer
public class ConfigServer {
  public static void main(String[] arguments) throws Exception {
    SpringApplication.run(ConfigServer.class, arguments);
    System.out.println("ready");
    System.in.readAllBytes();
    System.exit(0);
  }
}
