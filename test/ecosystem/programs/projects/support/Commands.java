package projects;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Collection;
import java.util.Map;

/** The program's side of `ProjectProcess.ask`: one line of JSON for each command line. */
public final class Commands {
  /** Runs a command. The result consists of maps, collections, strings, numbers, booleans and null. */
  public interface Handler {
    Object run(String[] words) throws Exception;
  }

  /** Answers commands, and exits when the input ends. */
  public static void serve(Handler handler) throws IOException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      try {
        System.out.println("=result " + json(handler.run(line.split(" "))));
      } catch (Exception error) {
        error.printStackTrace();
        System.out.println("=error " + json(error.toString()));
      }
    }
    Runtime.getRuntime().halt(0);
  }

  /** The projects bring different JSON libraries, or none. */
  private static String json(Object value) {
    if (value == null || value instanceof Number || value instanceof Boolean) return String.valueOf(value);
    if (value instanceof Map<?, ?> map) {
      var fields = map.entrySet().stream().map(each -> json(each.getKey().toString()) + ":" + json(each.getValue()));
      return "{" + String.join(",", fields.toList()) + "}";
    }
    if (value instanceof Collection<?> list) {
      return "[" + String.join(",", list.stream().map(Commands::json).toList()) + "]";
    }
    StringBuilder text = new StringBuilder("\"");
    for (char c : value.toString().toCharArray()) {
      text.append(c < ' ' || c == '"' || c == '\\' ? String.format("\\u%04x", (int) c) : c);
    }
    return text.append('"').toString();
  }
}
