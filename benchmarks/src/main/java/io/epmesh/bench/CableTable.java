package io.epmesh.bench;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the cables of a mesh from a peer over HTTP, and cuts and fixes them. Used by one thread.
final class CableTable {
    private static final long ORDERED_NANOS = 10_000_000_000L;
    private static final Pattern ROW =
            Pattern.compile("\"source\":\"([^\"]*)\".*?\"toTarget\":\\{\"effect\":\"(\\w+)\"");

    private final HttpClient http = HttpClient.newHttpClient();
    private final String api;
    private final Path token;

    /// @param source the full name of the node that opened the cable
    /// @param effect what the relay does to that node's traffic, such as `open` or `stall`
    record Row(String source, String effect) {}

    /// @param token the file with the token of the peer at that port
    CableTable(int port, Path token) {
        this.token = token;
        this.api = "http://127.0.0.1:%d/api/v1/cables".formatted(port);
    }

    /// The cables of all relays.
    ///
    /// @throws IOException if a relay does not answer
    List<Row> rows() throws IOException, InterruptedException {
        String body = send(HttpRequest.newBuilder(URI.create(api)).build());
        if (!body.contains("\"silent\":[]")) {
            String end = body.substring(Math.max(0, body.length() - 200));
            throw new IOException("a relay did not answer: " + end);
        }
        List<Row> rows = new ArrayList<>();
        Matcher matcher = ROW.matcher(body);
        while (matcher.find()) {
            rows.add(new Row(matcher.group(1), matcher.group(2)));
        }
        return rows;
    }

    /// Waits until both relays show an effect on all cables of some source nodes.
    ///
    /// @param prefix the start of the sources' names; all other cables must be open
    /// @return the total number of rows
    /// @throws IOException if another cable is not open, or the effect does not appear in time
    int check(String prefix, String effect) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + ORDERED_NANOS;
        while (true) {
            List<Row> rows = rows();
            boolean isDone = true;
            for (Row row : rows) {
                boolean isMeant = row.source().startsWith(prefix);
                if (!isMeant && !row.effect().equals("open")) {
                    throw new IOException("this cable should be open: " + row);
                }
                isDone &= !isMeant || row.effect().equals(effect);
            }
            if (isDone) {
                return rows.size();
            }
            if (System.nanoTime() > deadline) {
                throw new IOException("cables not in state '%s' after 10 s".formatted(effect));
            }
        }
    }

    /// Cuts or fixes the cables between two sets of nodes.
    ///
    /// @param what `cut` or `fix`
    void order(String what, String left, String right) throws IOException, InterruptedException {
        String _ =
                send(
                        HttpRequest.newBuilder(URI.create(api + "/" + what))
                                .header("X-Epmesh", "1")
                                .header(
                                        "Authorization",
                                        "Bearer " + Files.readString(token).strip())
                                .POST(
                                        BodyPublishers.ofString(
                                                "{\"left\":[\"%s\"],\"right\":[\"%s\"]}"
                                                        .formatted(left, right)))
                                .build());
    }

    private String send(HttpRequest request) throws IOException, InterruptedException {
        var answer = http.send(request, BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new IOException(
                    "%s: %d %s".formatted(request, answer.statusCode(), answer.body()));
        }
        return answer.body();
    }
}
