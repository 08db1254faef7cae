# shellcheck shell=bash
# A Prometheus on the control plane, with the shipped alerts, that finds the peers through their
# headless services: Debian's build cannot ask the API server. Sourced after kubernetes.sh; bash.

: "${work:?}" "${root:?}"

prometheus_up() {
    cat >"$work/prometheus.yml" <<EOF
global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [$root/packaging/prometheus/epmesh.rules.yml]
scrape_configs:
  - job_name: epmesh
    dns_sd_configs:
      - names: [epmesh.default.svc.cluster.local., app.default.svc.cluster.local.]
        type: A
        port: 4374
        refresh_interval: 5s
EOF
    daemon prometheus prometheus --config.file "$work/prometheus.yml" \
        --storage.tsdb.path /run/prometheus --web.listen-address 127.0.0.1:9090
}

# prometheus_ask RESOURCE [OPTION OF CURL]...
prometheus_ask() { curl -fsS -m 30 "http://127.0.0.1:9090/api/v1/$1" "${@:2}"; }

# Prints the number of series that the query $1 returns.
series() { prometheus_ask query --data-urlencode "query=$1" | jq '.data.result | length'; }

prometheus_show() {
    prometheus_ask targets | jq -r '.data.activeTargets[] | "    target \(.scrapeUrl) \(.health)"'
    prometheus_ask alerts |
        jq -r '.data.alerts[] | "    alert \(.labels.alertname) \(.state): \(.annotations.summary)"'
}

# Checks that $2 peers are scraped, that no alert has fired since the time $alerts_since, and that
# none is about to. $1 says what has happened.
alerts_since=$SECONDS
alerts_are_quiet() {
    # Three rounds of scraping and evaluating, in which an alert would become pending.
    sleep 15
    eventually "Prometheus scrapes $2 peers" prints "$2" series 'up == 1'
    eventually "no alert is pending" prints 0 series ALERTS
    check "no alert has fired during $1" \
        prints 0 series "count_over_time(ALERTS{alertstate='firing'}[$((SECONDS - alerts_since))s])"
}

# Checks that the queries of all panels and variables of the Grafana dashboard return data.
dashboard_has_data() {
    local queries query
    queries=$(jq -r '(.panels[] | select(.type != "row") | .targets[].expr),
            (.templating.list[].query | capture("^label_values\\((?<of>.*), (?<label>\\w+)\\)$")
                | "count by (\(.label)) (\(.of))")
        | gsub("\\$job"; "epmesh") | gsub("\\$instance"; ".*") | gsub("\\$__rate_interval"; "1m")' \
        "$root/packaging/grafana/epmesh.json")
    while read -r query; do
        [[ $(series "$query") -gt 0 ]] || fail "the dashboard gets no data for $query"
    done <<<"$queries"
    ok "all $(wc -l <<<"$queries") queries of the Grafana dashboard return data"
}
