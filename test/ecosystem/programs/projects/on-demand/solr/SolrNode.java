package projects;

import java.util.Properties;
import org.apache.solr.embedded.JettyConfig;
import org.apache.solr.embedded.JettySolrRunner;

/** A Solr node in Jetty, on loopback. Maven has Solr's jars but not its start script. Arguments: Solr's home directory and the port. */
public final class SolrNode {
  public static void main(String[] args) throws Exception {
    JettyConfig jetty = JettyConfig.builder().setContext("/solr").setPort(Integer.parseInt(args[1])).build();
    new JettySolrRunner(args[0], new Properties(), jetty).start();
    Commands.serve(words -> "started");
  }
}
