# shellcheck shell=bash
# Prepares and inspects the Java runtime of a package. Sourced by bin/package; bash.

# Adds the licences of the runtime in $1 to the documents in $2.
runtime_add_licenses() {
    cp -RL --no-preserve=mode "$1/legal" "$2/licenses/java"
    [[ ! -r $JAVA_HOME/NOTICE ]] || install -m 644 "$JAVA_HOME/NOTICE" "$2/licenses/java/"
    cat >>"$2/copyright" <<EOF
The Java runtime
    GPL-2.0-only WITH Classpath-exception-2.0, Oracle and others
$(sed -nE 's/^(IMPLEMENTOR|JAVA_RUNTIME_VERSION|SOURCE|SOURCE_REPO)=/    &/p' "$JAVA_HOME/release")
EOF
}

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
