# shellcheck shell=bash
# Stand-ins for public images, because there may be no registry. Each has the user and the command of
# its model, an entrypoint with the same effect, and no tool for the job that the model lacks.
# Sourced after debian.sh and engines.sh; bash. In each function, $1 is the host.

: "${root:?}"

images_path=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

# Many nodes share a few processors.
images_erl_flags='ENV ERL_FLAGS="+S 1:1 +sbwt none"'

# import_debian HOST NAME BASE.tar PACKAGES OPTION...: the options are those of "docker import".
import_debian() {
    debian_base "$root/target/debian/$3" "$4"
    on "$1" docker import -c "ENV PATH=$images_path" "${@:5}" "$root/target/debian/$3" "$2"
}

# Only Debian's essential packages.
import_slim() { suite=stable import_debian "$1" debian:stable-slim slim.tar apt -c 'CMD ["bash"]'; }

import_erlang() { import_debian "$1" erlang:25-slim erlang.tar erlang-base -c 'CMD ["erl"]'; }

# With Debian's older Elixir and Erlang.
import_elixir() {
    import_debian "$1" elixir:1.18 releases.tar "${debian_builder:?}" -c 'ENV LANG=C.UTF-8' \
        -c "$images_erl_flags" -c 'CMD ["iex"]'
}

# With this machine's JDK and Maven. The engines have no Internet, so Maven's repository comes along.
import_maven() {
    local tree=${work:?}/maven home
    home=$(dirname "$(readlink -f "$(type -P mvn)")")/..
    suite=stable import_debian "$1" binutils binutils.tar binutils && mkdir -p "$tree/m2" &&
        cp -a "$JAVA_HOME/." "$tree/jdk" && cp -RL "$home/." "$tree/maven" &&
        cp -R "$HOME/.m2/repository" "$tree/m2/" || return
    # A distribution's JDK has links to its files in /etc.
    find "$JAVA_HOME/" -lname '/*' -xtype f -printf '%P\n' |
        xargs -I {} cp --remove-destination "$JAVA_HOME/{}" "$tree/jdk/{}"
    find "$tree/m2" -name _remote.repositories -delete # they may name a mirror
    echo '<settings><offline>true</offline></settings>' >"$tree/m2/settings.xml"
    cat >"$tree/Dockerfile" <<END
FROM binutils
COPY jdk /opt/java/openjdk
COPY maven /usr/share/maven
COPY m2 /root/.m2
ENV JAVA_HOME=/opt/java/openjdk PATH=/opt/java/openjdk/bin:$images_path \
    MAVEN_HOME=/usr/share/maven MAVEN_CONFIG=/root/.m2
RUN ln -s /usr/share/maven/bin/mvn /usr/bin/ && \
    printf '%s\n' /opt/java/openjdk/lib /opt/java/openjdk/lib/server >/etc/ld.so.conf.d/jdk.conf && ldconfig
ENTRYPOINT ["env"]
CMD ["mvn"]
END
    on "$1" docker build -q -t maven:3.10-eclipse-temurin-25 "$tree" && rm -rf "$tree"
}

# The entrypoint runs RabbitMQ's programs as user 999. Other commands and "docker exec" stay root.
import_rabbitmq() {
    local prefix
    prefix=$(readlink -e "$root/target/otp/rabbitmq4")
    suite=stable debian_base "$root/target/debian/slim.tar" apt
    cp "$root/target/debian/slim.tar" "${work:?}/image.tar"
    tar -C / -rf "$work/image.tar" "${prefix#/}"
    on "$1" docker import -c "$images_erl_flags" "$work/image.tar" broker
    on "$1" docker build -q -t rabbitmq:4 - <<END
FROM broker
ENV PATH=$prefix/lib/rabbitmq/sbin:$prefix/bin:$images_path HOME=/var/lib/rabbitmq LANG=C.UTF-8 \
    RABBITMQ_CONFIG_FILES=/etc/rabbitmq/conf.d RABBITMQ_MNESIA_BASE=/var/lib/rabbitmq/mnesia \
    RABBITMQ_LOGS=- RABBITMQ_LOG_BASE=/var/log/rabbitmq RUNNING_UNDER_SYSTEMD=true
RUN groupadd -r -g 999 rabbitmq && useradd -r -u 999 -g 999 -d /var/lib/rabbitmq rabbitmq && \
    install -d -m 1777 -o 999 -g 999 /var/lib/rabbitmq /var/log/rabbitmq /etc/rabbitmq/conf.d
VOLUME /var/lib/rabbitmq
ENTRYPOINT ["bash", "-c", "[[ \$UID:\$1 != 0:rabbitmq* ]] || \
    set -- setpriv --reuid 999 --regid 999 --clear-groups \"\$@\"; exec \"\$@\"", "entrypoint"]
CMD ["rabbitmq-server"]
END
}
