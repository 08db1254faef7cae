# shellcheck shell=bash
# Installs what the tests need, if it may. A test whose tool is missing is skipped, and says why.
# Sourced by bin/verify after debian.sh, jdk.sh and otp.sh, at the top of the source tree.

# command=package, for what the tests of "--all" use besides a JDK and Erlang
tools="rebar3=rebar3 ip=iproute2 iptables=iptables kill=procps unshare=util-linux chromium=chromium"
tools+=" chromedriver=chromium-driver shellcheck=shellcheck zsh=zsh pandoc=pandoc"
tools+=" dig=bind9-dnsutils dnsmasq=dnsmasq-base curl=curl"

tools_install() {
    echo "verify: installing $*"
    debian_install "$@"
}

tools_erlang="erlang-base erlang-crypto erlang-dev erlang-eunit"

# Debian has EUnit, its header and crypto in packages of their own.
tools_have_erlang() {
    type -P erlc >/dev/null &&
        erl -noinput -eval '
            Header = code:lib_dir(eunit) =/= {error, bad_name} andalso
                filelib:is_file(code:lib_dir(eunit) ++ "/include/eunit.hrl"),
            halt(case Header andalso code:which(crypto) =/= non_existing of true -> 0; _ -> 1 end).'
}

# Installs Erlang, which is all that the quick tests need.
tools_for_quick() {
    # shellcheck disable=SC2086 # split on purpose
    tools_have_erlang || ! debian_may_install || tools_install $tools_erlang
}

# Prints how to install Erlang.
tools_erlang_command() {
    if type -P brew >/dev/null; then
        echo "brew install erlang"
    elif type -P apt-get >/dev/null; then
        echo "sudo apt-get install $tools_erlang"
    elif type -P dnf >/dev/null; then
        echo "sudo dnf install erlang"
    else
        echo "see https://www.erlang.org/downloads"
    fi
}

tools_for_all() {
    local missing
    # shellcheck disable=SC2086 # split on purpose
    read -ra missing <<<"$(debian_missing $tools | xargs)"
    ((${#missing[@]})) && debian_may_install && tools_install "${missing[@]}"
    otp_fetch_conda target/otp actionlint actionlint=1.7
}

tools_jdk() {
    local package
    (jdk_find 2>/dev/null) && return
    debian_may_install || return
    for package in openjdk-25-jdk-headless temurin-25-jdk; do
        tools_install "$package" 2>/dev/null && return
    done
}

# Installs the small programs that the tests with several hosts run.
tools_for_hosts() {
    otp_fetch_newest target/otp
    otp_fetch_conda target/otp openssh openssh
    debian_may_install || return
    mkdir -p target/otp
    otp_fetch_jinterface target/otp
    otp_fetch_promtool target/otp
    otp_fetch_postgresql target/otp
    otp_fetch_pgbouncer target/otp
    otp_fetch_conda target/otp helm kubernetes-helm
    type -P mix >/dev/null || tools_install elixir
    # Libraries without a command. Their tests report it if they are missing.
    dpkg -s erlang-mnesia >/dev/null 2>&1 || tools_install erlang-mnesia
    dpkg -s erlang-ssl >/dev/null 2>&1 || tools_install erlang-ssl
    dpkg -s gcc libc6-dev erlang-dev >/dev/null 2>&1 || tools_install gcc libc6-dev erlang-dev
}

# Installs other releases of Erlang, and whole applications.
tools_for_long() {
    debian_may_install || return
    tools_install debootstrap erlang-crypto erlang-eldap erlang-inets erlang-mnesia \
        erlang-os-mon erlang-parsetools erlang-public-key erlang-runtime-tools erlang-src \
        erlang-ssl erlang-syntax-tools erlang-tools erlang-xmerl erlang-asn1 erlang-odbc libexpat1 \
        libgd3 libyaml-0-2
    otp_fetch target/otp
    otp_fetch_rabbitmq target/otp
    otp_fetch_conda target/otp rabbitmq4 rabbitmq-server=4
    otp_fetch_conda target/otp compose docker-compose=5
    otp_fetch_ejabberd target/otp
    otp_fetch_busybox target/otp
    otp_fetch_arm target/otp
    otp_fetch_conda target/otp couchdb couchdb=3.3
}
