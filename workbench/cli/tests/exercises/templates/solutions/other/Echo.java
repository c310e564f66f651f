import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.regex.Pattern;

/** Solves stage 1 by editing each request, because Java has no JSON parser. */
public class Echo {
    private static final Pattern ADDRESS = Pattern.compile("\"(src|dest)\":");

    public static void main(String[] args) {
        new BufferedReader(new InputStreamReader(System.in))
            .lines()
            .map(Echo::replyTo)
            .forEach(System.out::println);
    }

    private static String replyTo(String request) {
        return ADDRESS.matcher(request)
            .replaceAll(key -> key.group(1).equals("src") ? "\"dest\":" : "\"src\":")
            .replaceAll(",\"node_id\":\"\\w+\"|,\"node_ids\":\\[.*?]", "")
            .replaceFirst("\"type\":\"\\w+", "$0_ok")
            .replace("\"msg_id\":", "\"in_reply_to\":");
    }
}
