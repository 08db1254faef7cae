# shellcheck shell=bash
# Inspects and strips the native files of a Java runtime. Sourced by bin/package; bash.

runtime_binaries() { find "$1" -type f \( -name '*.so' -o -perm -u+x \); }

# Removes debug symbols from the runtime in $1. The names of functions stay, for crash reports.
runtime_strip() {
    local file
    find "$1" \( -name '*.debuginfo' -o -name '*.diz' \) -delete
    runtime_binaries "$1" | while read -r file; do
        [[ $(readelf -SW "$file") != *debug_info* ]] || strip --strip-debug "$file"
    done
}

# Prints the system's libraries that the runtime in $1 needs: "LIBRARY" or "LIBRARY SYMBOL_VERSION".
runtime_needs() {
    local library symbol
    runtime_binaries "$1" | xargs -d '\n' readelf -dVW | awk '
        $2 == "(NEEDED)" { print substr($NF, 2, length($NF) - 2) }
        $4 == "File:" { library = $5 }
        $2 == "Name:" { print library, $3 }
    ' | sort -u | while read -r library symbol; do
        [[ $(find "$1" -name "$library") ]] || echo "$library $symbol"
    done
}
