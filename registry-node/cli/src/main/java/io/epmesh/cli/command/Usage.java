package io.epmesh.cli.command;

import io.epmesh.api.config.Spelling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The options and operands of a command, each with its description and the consumer of its value.
/// It parses the command line, and writes `--help`. Not thread-safe.
///
/// A library that finds options by reflection takes longer to start than a command takes to run;
/// see `docs/internals/decisions/0009-command-line.md`.
///
/// The parser accepts `--option value`, `--option=value`, short flags, and `--` before operands. A
/// value that begins with `--` needs the form with `=`.
public final class Usage {
    private static final String END_OF_OPTIONS = "--";

    private final String description;
    private final Map<String, Option> options = new LinkedHashMap<>();
    private final List<Operand> operands = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> examples = new ArrayList<>();

    /// The headings in the help, keyed by the index of the first option below each.
    private final Map<Integer, String> headings = new HashMap<>();

    /// Whether the last operand takes all remaining words.
    private boolean takesRest;

    /// Whether the only operand may be given several times.
    private boolean repeats;

    /// Whether an option has a value.
    private enum Value {
        NONE,
        REQUIRED,
        OPTIONAL
    }

    private record Option(
            List<String> names,
            String label,
            Value value,
            String description,
            Consumer<String> consumer) {
        String syntax() {
            String all = String.join(", ", names);
            return switch (value) {
                case NONE -> all;
                case REQUIRED -> all + "=" + label;
                case OPTIONAL -> all + "[=" + label + "]";
            };
        }
    }

    private record Operand(
            String label, boolean required, String description, Consumer<String> consumer) {}

    /// Starts with the description of the command, which is one sentence.
    public Usage(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    /// The options that were added, each with all of its spellings.
    public List<List<String>> spellings() {
        return options.values().stream().distinct().map(Option::names).toList();
    }

    /// The label of an option's value; empty if it needs none.
    public String label(String name) {
        Option option = options.get(name);
        return option != null && option.value() == Value.REQUIRED ? option.label() : "";
    }

    /// The labels of the operands, in order.
    public List<String> operands() {
        return operands.stream().map(Operand::label).toList();
    }

    /// Adds an option with a value.
    ///
    /// @param name with its dashes
    /// @param label stands for the value in the help
    public Usage option(String name, String label, String description, Consumer<String> consumer) {
        options.put(name, new Option(List.of(name), label, Value.REQUIRED, description, consumer));
        return this;
    }

    /// Adds an option whose value may be left out, which means `true`.
    public Usage optional(
            String name, String label, String description, Consumer<String> consumer) {
        options.put(name, new Option(List.of(name), label, Value.OPTIONAL, description, consumer));
        return this;
    }

    /// Adds an option without a value.
    ///
    /// @param names with their dashes; one or more spellings
    public Usage flag(List<String> names, String description, Runnable given) {
        Option option = new Option(names, "", Value.NONE, description, _ -> given.run());
        names.forEach(name -> options.put(name, option));
        return this;
    }

    /// Adds an operand, after those already added.
    public Usage operand(String label, String description, Consumer<String> consumer) {
        operands.add(new Operand(label, true, description, consumer));
        return this;
    }

    /// Adds the only operand, which takes one or more words. Options end at the first of them.
    public Usage operands(String label, String description, Consumer<String> consumer) {
        takesRest = true;
        return repeatedOperand(label, description, consumer);
    }

    /// Adds the only operand, which is given once or more. Options may follow it.
    public Usage repeatedOperand(String label, String description, Consumer<String> consumer) {
        repeats = true;
        return operand(label, description, consumer);
    }

    /// Adds the only operand, which is given any number of times.
    public Usage optionalOperands(String label, String description, Consumer<String> consumer) {
        repeats = true;
        return optionalOperand(label, description, consumer);
    }

    /// The words to search for `--help` and `--version`. If the operands are another program's
    /// command line, as in `epmesh run`, they are excluded.
    public List<String> ownWords(List<String> words) {
        int end = 0;
        while (takesRest
                && end < words.size()
                && words.get(end).startsWith("-")
                && !words.get(end).equals(END_OF_OPTIONS)) {
            end += label(words.get(end)).isEmpty() ? 1 : 2;
        }
        return takesRest ? words.subList(0, Math.min(end, words.size())) : words;
    }

    /// Adds an operand that may be left out.
    public Usage optionalOperand(String label, String description, Consumer<String> consumer) {
        operands.add(new Operand(label, false, description, consumer));
        return this;
    }

    /// Adds a heading to the help, above the option that is added next.
    public Usage heading(String text) {
        headings.put(spellings().size(), text);
        return this;
    }

    /// Adds a paragraph to the help, after the options.
    public Usage note(String text) {
        notes.add(text);
        return this;
    }

    /// Adds an example to the help. `HelpTest` checks that the program understands it.
    ///
    /// @param line as it is typed in a shell
    public Usage example(String line) {
        examples.add(line);
        return this;
    }

    /// Reads the words after the command, and passes each value on.
    ///
    /// @throws UsageException if they do not match the description
    public void read(List<String> words) {
        Set<String> given = new HashSet<>();
        List<String> values = new ArrayList<>();
        boolean ended = false;
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (ended || !word.startsWith("-") || word.equals("-")) {
                values.add(word);
                ended |= takesRest;
            } else if (word.equals(END_OF_OPTIONS)) {
                ended = true;
            } else {
                boolean next = i + 1 < words.size() && !words.get(i + 1).startsWith("--");
                if (readOption(word, next ? List.of(words.get(i + 1)) : List.of(), given)) {
                    i++;
                }
            }
        }
        readOperands(values);
    }

    /// Reads an option. Returns whether it used the next word.
    private boolean readOption(String word, List<String> next, Set<String> given) {
        int equals = word.indexOf('=');
        String name = equals < 0 ? word : word.substring(0, equals);
        Option option = options.get(name);
        if (option == null) {
            List<String> known = new ArrayList<>(options.keySet());
            known.addAll(List.of("-h", "--help", "-V", "--version"));
            throw new UsageException(
                    "unknown option '%s'".formatted(name),
                    Spelling.didYouMean(Spelling.nearest(name, known)));
        }
        if (!given.add(option.names().getFirst())) {
            throw new UsageException("%s: given twice (expected: once)".formatted(name));
        }
        if (equals >= 0) {
            if (option.value() == Value.NONE) {
                throw new UsageException("%s (expected: %s alone)".formatted(word, name));
            }
            option.consumer().accept(word.substring(equals + 1));
            return false;
        }
        if (option.value() == Value.REQUIRED && next.isEmpty()) {
            throw new UsageException("%s: no value (expected: %s)".formatted(name, option.label()));
        }
        boolean takesNext = option.value() != Value.NONE && !next.isEmpty();
        option.consumer().accept(takesNext ? next.getFirst() : "true");
        return takesNext;
    }

    private void readOperands(List<String> values) {
        if (repeats && !values.isEmpty()) {
            values.forEach(operands.getFirst().consumer());
            return;
        }
        if (values.size() > operands.size()) {
            throw new UsageException(
                    "unexpected argument '%s'".formatted(values.get(operands.size())));
        }
        for (int i = 0; i < operands.size(); i++) {
            Operand operand = operands.get(i);
            if (i < values.size()) {
                operand.consumer().accept(values.get(i));
            } else if (operand.required()) {
                throw new UsageException(
                        "missing %s: %s".formatted(operand.label(), operand.description()));
            }
        }
    }

    /// The text of `--help`.
    ///
    /// @param command including the program's name
    public String help(String command) {
        StringBuilder line = new StringBuilder("Usage: ").append(command).append(" [OPTION]...");
        HelpText text = new HelpText();
        text.line(description);
        if (!operands.isEmpty() || !headings.containsKey(0)) {
            text.line("");
        }
        for (Operand operand : operands) {
            line.append(operand.required() ? " " : " [").append(operand.label());
            line.append(operand.required() ? "" : "]");
            text.row(operand.label(), operand.description());
        }
        List<Option> all = options.values().stream().distinct().toList();
        for (int i = 0; i < all.size(); i++) {
            if (headings.containsKey(i)) {
                text.paragraph(headings.get(i) + ":");
            }
            text.row(all.get(i).syntax(), all.get(i).description());
        }
        text.row("-h, --help", "show this help");
        text.row("-V, --version", "show the version");
        notes.forEach(text::paragraph);
        if (!examples.isEmpty()) {
            text.paragraph(examples.size() == 1 ? "Example:" : "Examples:");
            examples.forEach(text::command);
        }
        return line + "\n" + text;
    }

    /// Reads one of an enum's values, in any case.
    ///
    /// @param name of the option, for the message
    public static <E extends Enum<E>> E choice(Class<E> type, String name, String text) {
        for (E each : type.getEnumConstants()) {
            if (each.name().equalsIgnoreCase(text)) {
                return each;
            }
        }
        throw new UsageException(
                Arrays.stream(type.getEnumConstants())
                        .map(each -> each.name().toLowerCase(Locale.ROOT))
                        .collect(
                                Collectors.joining(
                                        " or ", "%s: %s (expected: ".formatted(name, text), ")")));
    }
}
