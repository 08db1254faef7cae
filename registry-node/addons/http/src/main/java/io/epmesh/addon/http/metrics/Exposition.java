package io.epmesh.addon.http.metrics;

/// Writes metrics one after another in Prometheus' text format, version 0.0.4. Not thread-safe.
///
/// Names of counters end in `_total`, times are in seconds, sizes in bytes. Each label has a fixed
/// set of values, so the number of series does not grow with the mesh.
final class Exposition {

    private final StringBuilder text = new StringBuilder();
    private String name = "";

    Exposition counter(String metric, String help) {
        return metric(metric, "counter", help);
    }

    Exposition gauge(String metric, String help) {
        return metric(metric, "gauge", help);
    }

    Exposition histogram(String metric, String help) {
        return metric(metric, "histogram", help);
    }

    /// Starts a metric, to which the following samples belong.
    private Exposition metric(String metric, String type, String help) {
        name = metric;
        text.append("# HELP ").append(metric).append(' ').append(escaped(help, false));
        text.append("\n# TYPE ").append(metric).append(' ').append(type).append('\n');
        return this;
    }

    /// Adds a sample to the current metric.
    ///
    /// @param labels alternating names and values
    Exposition sample(Number value, String... labels) {
        return sample("", value, labels);
    }

    /// Adds a sample to one series of a histogram.
    ///
    /// @param suffix appended to the metric's name, such as `_sum`
    /// @param labels alternating names and values
    Exposition sample(String suffix, Number value, String... labels) {
        text.append(name).append(suffix);
        for (int i = 0; i < labels.length; i += 2) {
            text.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"");
            text.append(escaped(labels[i + 1], true)).append('"');
        }
        text.append(labels.length == 0 ? " " : "} ").append(value).append('\n');
        return this;
    }

    private static String escaped(String value, boolean quoted) {
        String plain = value.replace("\\", "\\\\").replace("\n", "\\n");
        return quoted ? plain.replace("\"", "\\\"") : plain;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
