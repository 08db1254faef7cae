# shellcheck shell=bash
# Sourced by the benchmarks that are written in bash.

# Prints the median and the range of the numbers on standard input.
spread() {
    sort -g | awk '{ all[NR] = $1 } END { printf "%s (%s..%s)", all[int((NR + 1) / 2)], all[1], all[NR] }'
}
