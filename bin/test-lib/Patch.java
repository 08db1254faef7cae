import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Applies patches that quote only the Java code which they replace. Code is compared token by
/// token, so comments and layout do not matter. docs/internals/testing.md describes the format.
///
///     java Patch.java FROM TO PATCH...
///
/// Applies each patch separately to the source tree FROM, writes the changed files to the tree TO,
/// and prints their relative paths. Exits with 1 if a patch does not apply.
final class Patch {
    /// A comment, a text block, a string, a character, a word, or any other single character.
    private static final Pattern TOKEN =
            Pattern.compile(
                    "//.*|(?s:/\\*.*?\\*/|\"\"\".*?\"\"\")"
                            + "|\"(?:\\\\.|[^\"\\\\])*+\"|'(?:\\\\.|[^'\\\\])*+'|\\w+|\\S");

    /// A paragraph after the description.
    private static final Pattern CHANGE =
            Pattern.compile(
                    "file: (?<file>.+)\n(?:in: (?<in>.+)\n)?"
                            + "(?<old>(?:-.*\n)+)(?<new>(?:\\+.*\n)*)");

    private Patch() {}

    public static void main(String[] arguments) throws IOException {
        int exitCode = 0;
        for (String patch : List.of(arguments).subList(2, arguments.length)) {
            try {
                apply(Path.of(patch), Path.of(arguments[0]), Path.of(arguments[1]));
            } catch (IllegalArgumentException e) {
                System.err.println(patch + ": " + e.getMessage());
                exitCode = 1;
            }
        }
        System.exit(exitCode);
    }

    private static void apply(Path patch, Path from, Path to) throws IOException {
        List<String> paragraphs = List.of(Files.readString(patch).split("\n\n+"));
        require(paragraphs.size() > 1, "expected a description, an empty line and a change");
        Map<String, String> sources = new LinkedHashMap<>();
        for (String paragraph : paragraphs.subList(1, paragraphs.size())) {
            var change = CHANGE.matcher(paragraph.strip() + "\n");
            require(change.matches(), "expected the lines file:, in:, - and +:\n" + paragraph);
            String file = change.group("file");
            if (!sources.containsKey(file)) {
                require(Files.isRegularFile(from.resolve(file)), "no file " + file);
                sources.put(file, Files.readString(from.resolve(file)));
            }
            sources.put(file, replace(sources.get(file), change));
        }
        for (Map.Entry<String, String> source : sources.entrySet()) {
            Path file = to.resolve(source.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, source.getValue());
            System.out.println(source.getKey());
        }
    }

    private static String replace(String source, MatchResult change) {
        String file = change.group("file");
        List<MatchResult> scope = tokens(source);
        if (change.group("in") != null) {
            scope = block(scope, find(change.group("in"), scope, file));
        }
        String old = unmarked(change.group("old"));
        int first = find(old, scope, file);
        int last = first + tokens(old).size() - 1;
        return source.substring(0, scope.get(first).start())
                + unmarked(change.group("new"))
                + source.substring(scope.get(last).end());
    }

    /// Returns the index of the only occurrence of `code` in `scope`.
    private static int find(String code, List<MatchResult> scope, String file) {
        List<String> all = scope.stream().map(MatchResult::group).toList();
        List<String> wanted = tokens(code).stream().map(MatchResult::group).toList();
        int first = Collections.indexOfSubList(all, wanted);
        require(first >= 0, "this code is not in " + file + ":\n" + code);
        require(
                first == Collections.lastIndexOfSubList(all, wanted),
                "this code is in " + file + " more than once:\n" + code);
        return first;
    }

    /// Returns the tokens from `start` to the end of the first block in braces.
    private static List<MatchResult> block(List<MatchResult> tokens, int start) {
        List<MatchResult> block = new ArrayList<>();
        int depth = 0;
        for (MatchResult token : tokens.subList(start, tokens.size())) {
            block.add(token);
            if (token.group().equals("{")) {
                depth++;
            } else if (token.group().equals("}") && --depth <= 0) {
                break;
            }
        }
        return block;
    }

    private static List<MatchResult> tokens(String code) {
        return TOKEN.matcher(code)
                .results()
                .filter(it -> !it.group().startsWith("//") && !it.group().startsWith("/*"))
                .toList();
    }

    /// Removes the `-` or `+` from each line.
    private static String unmarked(String lines) {
        return lines.lines().map(it -> it.substring(1) + "\n").collect(Collectors.joining());
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
