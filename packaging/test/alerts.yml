# For promtool: which alerts a silent peer, a full disk and a failed join cause.
rule_files: [../prometheus/epmesh.rules.yml]
tests:
  - name: b was scaled away
    interval: 1m
    input_series:
      - {series: 'epmesh_build_info{instance="a"}', values: 1x10}
      - {series: 'epmesh_peers{instance="a", state="up"}', values: 1x10}
      - {series: 'epmesh_peers{instance="a", state="orphaned"}', values: 1x10}
      - {series: 'epmesh_names{instance="a", source="live", state="orphaned"}', values: 0x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []

  - name: b is gone, but its nodes run
    interval: 1m
    input_series:
      - {series: 'epmesh_build_info{instance="a"}', values: 1x10}
      - {series: 'epmesh_peers{instance="a", state="up"}', values: 1x10}
      - {series: 'epmesh_peers{instance="a", state="orphaned"}', values: 1x10}
      - {series: 'epmesh_names{instance="a", source="live", state="orphaned"}', values: 2x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="EpmeshPeersOrphaned"}', value: 1}]

  - name: b runs behind a partition
    interval: 1m
    input_series:
      - {series: 'epmesh_build_info{instance="a"}', values: 1x10}
      - {series: 'epmesh_build_info{instance="b"}', values: 1x10}
      - {series: 'epmesh_peers{instance="a", state="up"}', values: 1x10}
      - {series: 'epmesh_peers{instance="a", state="orphaned"}', values: 1x10}
      - {series: 'epmesh_names{instance="a", source="live", state="orphaned"}', values: 0x10}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="EpmeshPartitioned"}', value: 1}]

  - name: the disk of a is full for five minutes
    interval: 1m
    input_series:
      - {series: 'epmesh_file_unwritten{instance="a", kind="certificates"}', values: 1x5 0x4}
      - {series: 'epmesh_file_unwritten{instance="a", kind="hosts"}', values: 0x10}
    promql_expr_test:
      - expr: count by (alertname, kind) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="EpmeshFileUnwritten", kind="certificates"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []

  - name: a has never joined, b disagrees, and so does c, which is too old to say if it has joined
    interval: 1m
    input_series:
      - {series: 'epmesh_joined{instance="a"}', values: 0x10}
      - {series: 'epmesh_converged{instance="a"}', values: 0x10}
      - {series: 'epmesh_joined{instance="b"}', values: 1x10}
      - {series: 'epmesh_converged{instance="b"}', values: 0x10}
      - {series: 'epmesh_converged{instance="c"}', values: 0x10}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="EpmeshNotJoined", instance="a"}', value: 1}
          - {labels: '{alertname="EpmeshNotConverged", instance="b"}', value: 1}
          - {labels: '{alertname="EpmeshNotConverged", instance="c"}', value: 1}

  - name: a joins after a minute
    interval: 1m
    input_series:
      - {series: 'epmesh_joined{instance="a"}', values: 0 0 1x8}
      - {series: 'epmesh_converged{instance="a"}', values: 0 0 1x8}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []

  - name: a node of a is split for five minutes, and one of b is drained
    interval: 1m
    input_series:
      - {series: 'epmesh_cluster_nodes{instance="a", state="split"}', values: 1x5 0x4}
      - {series: 'epmesh_cluster_nodes{instance="b", state="drained"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="EpmeshClusterSplit", instance="a"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
