package documents;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySourcesPropertyResolver;
import org.springframework.core.io.ByteArrayResource;

/**
 * Reads configuration files as Spring Boot does, and properties as java.util.Properties does, too. Each line of standard input is a
 * path. The answer is a line for each property, `reader TAB name TAB value`, and an empty line at the end.
 */
final class SpringReader {
  public static void main(String[] args) throws IOException {
    var paths = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String path = paths.readLine(); path != null; path = paths.readLine()) {
      var out = new StringBuilder();
      String text = Files.readString(Path.of(path));
      if (path.endsWith(".properties")) {
        answer(out, "java", () -> readProperties(text));
        answer(out, "spring", () -> readSpring(new PropertiesPropertySourceLoader().load("file", resource(escapeUnicode(text)))));
      } else {
        answer(out, "spring", () -> readSpring(new YamlPropertySourceLoader().load("file", resource(text))));
      }
      System.out.write(out.append('\n').toString().getBytes(StandardCharsets.UTF_8));
    }
    System.out.flush();
  }

  private interface Reading {
    Map<String, String> run() throws Exception;
  }

  private static void answer(StringBuilder out, String reader, Reading reading) {
    try {
      reading.run().forEach((name, value) -> line(out, reader, name, value));
    } catch (Exception | StackOverflowError error) {
      line(out, reader + "-error", error.getClass().getSimpleName(), String.valueOf(error.getMessage()));
    }
  }

  private static void line(StringBuilder out, String reader, String name, String value) {
    out.append(reader).append('\t').append(escape(name)).append('\t').append(escape(value)).append('\n');
  }

  private static String escape(String text) {
    return text.replace("\\", "\\\\").replace("\t", "\\t").replace("\n", "\\n").replace("\r", "\\r");
  }

  private static Map<String, String> readSpring(Iterable<PropertySource<?>> documents) {
    var sources = new MutablePropertySources();
    // Of several documents the later one wins.
    documents.forEach(sources::addFirst);
    var resolver = new TextResolver(sources);
    var properties = new TreeMap<String, String>();
    for (PropertySource<?> source : sources) {
      for (String name : ((EnumerablePropertySource<?>) source).getPropertyNames()) properties.put(name, resolver.text(name));
    }
    return properties;
  }

  private static Map<String, String> readProperties(String text) throws IOException {
    var read = new Properties();
    read.load(new StringReader(text));
    var properties = new TreeMap<String, String>();
    read.forEach((name, value) -> properties.put((String) name, (String) value));
    return properties;
  }

  private static ByteArrayResource resource(String text) {
    return new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Spring takes the bytes of properties for Latin-1. */
  private static String escapeUnicode(String text) {
    var escaped = new StringBuilder();
    for (char character : text.toCharArray()) {
      if (character < 128) escaped.append(character);
      else escaped.append(String.format("\\u%04x", (int) character));
    }
    return escaped.toString();
  }

  /** Converts values to text as Environment.getProperty does, and leaves placeholders as they are. */
  private static final class TextResolver extends PropertySourcesPropertyResolver {
    TextResolver(MutablePropertySources sources) {
      super(sources);
    }

    String text(String name) {
      return getPropertyAsRawString(name);
    }
  }
}
