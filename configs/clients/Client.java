// A client program for schism, see docs/clients.md. Change its first part for your database.
import com.google.gson.*;
import java.io.*;
import java.net.URI;
import java.net.http.*;
import java.util.Map;

public class Client {
    // CHANGE from here. This example speaks to the store that comes with schism.
    static final Map<String, String> OPS = Map.of("read", "get", "write", "put", "cas", "cas", "append", "append",
            "add", "add", "enqueue", "append", "dequeue", "pop");

    final HttpClient db = HttpClient.newHttpClient();
    final URI url;

    /** Connects to a node, or throws an exception if that cannot be reached. */
    Client(String address) throws Exception {
        url = URI.create("http://" + address + "/v1/op");
        // A first request takes Java long, and no operation should wait for that.
        db.send(HttpRequest.newBuilder(url.resolve("/status")).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Closes the connection after an unknown outcome. If it throws, schism starts another program. */
    void close() throws Exception {} // the garbage collector closes an HttpClient

    /** Creates tables, queues or topics. This store needs none. */
    void setup() {}

    /** Returns ok if it took effect, fail if the database refused it. Throws all other errors. */
    JsonObject execute(String f, String key, JsonElement value) throws Exception {
        JsonObject body = new JsonObject();
        body.addProperty("op", OPS.get(f));
        body.addProperty("key", key);
        if (f.equals("cas")) {
            body.add("from", value.getAsJsonArray().get(0));
            body.add("to", value.getAsJsonArray().get(1));
        } else if (!value.isJsonNull()) {
            body.add("value", value);
        }
        HttpRequest request = HttpRequest.newBuilder(url)
                .POST(HttpRequest.BodyPublishers.ofString(body.toString())).build();
        HttpResponse<String> response = db.send(request, HttpResponse.BodyHandlers.ofString());
        JsonObject found = JsonParser.parseString(response.body()).getAsJsonObject();
        if (found.has("ok") && found.get("ok").getAsBoolean()) {
            return answer("ok", "value", found.get("value"));
        }
        boolean refused = response.statusCode() < 500; // the store says that it did nothing
        return answer(refused ? "fail" : "info", "error", found.get("error"));
    }

    // KEEP the rest. It reads the requests of schism, and writes the answers.
    static JsonObject answer(String type, String name, JsonElement content) {
        JsonObject answer = new JsonObject();
        answer.addProperty("type", type);
        answer.add(name, content);
        return answer;
    }

    boolean closed() {
        try {
            close();
            return true;
        } catch (Exception e) {
            return false;
        }
    }

    public static void main(String[] args) throws IOException {
        Client client = null;
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = in.readLine()) != null; ) {
            JsonObject request = JsonParser.parseString(line).getAsJsonObject();
            String f = request.get("f").getAsString();
            JsonObject answer = answer("ok", "value", null);
            try {
                if (f.equals("open")) {
                    client = new Client(System.getenv("SCHISM_ADDR"));
                } else if (f.equals("setup")) {
                    client.setup();
                } else {
                    String key = request.has("key") ? request.get("key").getAsString() : null;
                    answer = client.execute(f, key, request.get("value"));
                }
            } catch (Exception e) {
                // schism repeats open and setup. An operation may have happened.
                boolean repeat = f.equals("open") || f.equals("setup");
                answer = answer(repeat ? "fail" : "info", "error", new JsonPrimitive(e.toString()));
            }
            if (answer.get("type").getAsString().equals("info")) {
                answer.addProperty("reopen", client.closed());
            }
            answer.add("id", request.get("id"));
            System.out.println(answer);
        }
    }
}
