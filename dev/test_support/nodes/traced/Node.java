import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A broadcast and unique-ids node that handles messages in a thread pool. The
 * argument "no-retry" or "race" plants a bug.
 */
public class Node {
  private static final long RETRY_MS = 500;

  private final boolean hasRace;
  private final long incarnation = System.currentTimeMillis();
  private final Set<String> values = new HashSet<>();
  /** The values that each peer has not acknowledged. */
  private final Map<String, Set<String>> unacknowledged = new LinkedHashMap<>();
  private volatile String nodeId;
  private volatile long counter;

  Node(boolean hasRace) {
    this.hasRace = hasRace;
  }

  /**
   * Returns a field's scalar, or the items of its flat array, without quotes.
   * The standard library has no JSON parser, and these messages need none.
   */
  private static String field(String line, String name) {
    var matcher = Pattern.compile("\"" + name + "\":(\\[[^\\]]*|[^,}]*)").matcher(line);
    if (!matcher.find()) throw new IllegalArgumentException(name + " is missing in " + line);
    return matcher.group(1).replace("[", "").replace("\"", "");
  }

  private void send(String dest, String body) {
    System.out.println(
        "{\"src\":\"" + nodeId + "\",\"dest\":\"" + dest + "\",\"body\":{" + body + "}}");
  }

  private void sendValue(String dest, String type, String value) {
    send(dest, "\"type\":\"" + type + "\",\"message\":" + value);
  }

  private void reply(String request, String fields) {
    var type = "\"type\":\"" + field(request, "type") + "_ok\"";
    send(field(request, "src"), type + ",\"in_reply_to\":" + field(request, "msg_id") + fields);
  }

  private String nextId() {
    long number = counter;
    System.err.println("generating ID " + number);
    counter = number + 1;
    return nodeId + "-" + incarnation + "-" + number;
  }

  private synchronized String nextIdWithLock() {
    return nextId();
  }

  private synchronized void retry() {
    unacknowledged.forEach(
        (peer, pending) -> pending.forEach(value -> sendValue(peer, "gossip", value)));
  }

  private void handle(String line) {
    if (field(line, "type").equals("generate")) {
      reply(line, ",\"id\":\"" + (hasRace ? nextId() : nextIdWithLock()) + "\"");
    } else {
      handleWithLock(line);
    }
  }

  private synchronized void handleWithLock(String line) {
    switch (field(line, "type")) {
      case "init" -> {
        nodeId = field(line, "node_id");
        for (var peer : field(line, "node_ids").split(",")) {
          if (!peer.equals(nodeId)) unacknowledged.put(peer, new HashSet<>());
        }
        reply(line, "");
      }
      case "broadcast" -> {
        var value = field(line, "message");
        values.add(value);
        unacknowledged.forEach((peer, pending) -> {
          pending.add(value);
          sendValue(peer, "gossip", value);
        });
        reply(line, "");
      }
      case "gossip" -> {
        var value = field(line, "message");
        values.add(value);
        sendValue(field(line, "src"), "gossip_ok", value);
      }
      case "gossip_ok" -> unacknowledged.get(field(line, "src")).remove(field(line, "message"));
      case "read" -> reply(line, ",\"messages\":" + new ArrayList<>(values));
      default -> reply(line, "");
    }
  }

  public static void main(String[] args) throws IOException {
    var bug = args.length > 0 ? args[0] : "";
    var node = new Node(bug.equals("race"));
    if (!bug.equals("no-retry")) {
      Executors.newSingleThreadScheduledExecutor()
          .scheduleWithFixedDelay(node::retry, RETRY_MS, RETRY_MS, TimeUnit.MILLISECONDS);
    }
    var pool = Executors.newCachedThreadPool();
    new BufferedReader(new InputStreamReader(System.in))
        .lines()
        .forEach(line -> pool.execute(() -> node.handle(line)));
    System.exit(0);
  }
}
