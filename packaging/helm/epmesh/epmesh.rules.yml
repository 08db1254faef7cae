# Alerts on the metrics of epmesh, which docs/reference/metrics.md lists. Each says what to do.
groups:
  - name: epmesh
    rules:
      - alert: EpmeshDown
        expr: up{job="epmesh"} == 0
        # Longer than the replacement of a pod may take: its startup probe allows two minutes.
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: The peer on {{ $labels.instance }} does not answer.
          description: Start it again. Other peers still find its nodes while these are alive, but lookups on the host itself fail.

      - alert: EpmeshNotJoined
        expr: epmesh_joined == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The peer on {{ $labels.instance }} has not joined its mesh.
          description: It finds no nodes of other hosts, and they find none of its nodes. Run epmesh doctor there.

      - alert: EpmeshNotConverged
        expr: epmesh_converged == 0 unless epmesh_joined == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Peers in the mesh of {{ $labels.instance }} disagree.
          description: Run epmesh status on both sides. After a partition heals, this lasts a few seconds.

      # A silent peer alone is no reason for an alert: its machine may have been scaled away. It is
      # one if Prometheus still expects the peer (EpmeshDown), reaches it, or its nodes still run.
      - alert: EpmeshPartitioned
        expr: |
          epmesh_peers{state="orphaned"} > 0
          and ignoring (state) (
            sum without (state) (epmesh_peers{state=~"up|quarantined"})
            < on (job, namespace) group_left count by (job, namespace) (epmesh_build_info)
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost contact with peers that are running."
          description: Repair the network between their gossip ports. Run epmesh peers to see which are silent, and epmesh doctor to see why.

      - alert: EpmeshPeersOrphaned
        expr: |
          epmesh_peers{state="orphaned"} > 0
          and ignoring (source) epmesh_names{state="orphaned"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has lost contact with {{ $value }} peers, and some of their nodes still run."
          description: Start them again, repair the network, or remove those that are gone for good (epmesh forget).

      - alert: EpmeshPeerQuarantined
        expr: epmesh_peers{state="quarantined"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has quarantined {{ $value }} peers."
          description: They published more than a peer may, so lookups of their nodes fail. Look for a program that registers names in a loop.

      - alert: EpmeshClusterSplit
        expr: epmesh_cluster_nodes{state="split"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes on {{ $labels.instance }} lack connections of their cluster."
          description: Run epmesh cluster to see which nodes they lack, and epmesh doctor with one of those names to see why.

      - alert: EpmeshConflicts
        expr: epmesh_conflicts > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} names have more than one entry on {{ $labels.instance }}."
          description: Lookups of the full name return one of them; epmesh doctor shows which. Stop or rename the other nodes, or add the right mapping again.

      - alert: EpmeshStalled
        expr: increase(epmesh_stalls_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Gossip or the journal of {{ $labels.instance }} stalled for more than 5 s.
          description: The disk hangs or the machine is overloaded; the log says which thread stalled.

      - alert: EpmeshJournalSlow
        expr: histogram_quantile(0.99, rate(epmesh_journal_sync_seconds_bucket[10m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Mappings take {{ $value }} s to reach the disk on {{ $labels.instance }}.
          description: The disk with the data directory is slow.

      - alert: EpmeshFileUnwritten
        expr: epmesh_file_unwritten > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The peer on {{ $labels.instance }} cannot write a file ({{ $labels.kind }}), which is now out of date.
          description: Make room on the disk with the data directory, or let the peer's user write there. Run epmesh doctor to see the reason and the effect.

      - alert: EpmeshGossipDropped
        expr: increase(epmesh_gossip_queue_dropped_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The gossip queue of {{ $labels.instance }} was full.
          description: Anti-entropy repairs the loss, but the host is too slow for the mesh's traffic.

      - alert: EpmeshStrangers
        expr: rate(epmesh_strangers_refused_total[10m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Something other than a peer keeps connecting to the gossip port of {{ $labels.instance }}.
          description: It may be a host with a different key file, or a port scanner; the log names the addresses.

      - alert: EpmeshTurnedAway
        expr: increase(epmesh_epmd_closed_total{reason="too-many"}[10m]) > 0 or increase(epmesh_epmd_accept_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The EPMD port of {{ $labels.instance }} rejects connections.
          description: Too many clients at once, or too few file descriptors.

      - alert: EpmeshCablesCut
        expr: epmesh_cable_orders > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} pairs of nodes have been cut or slowed for an hour."
          description: If they were left over from a test, run epmesh fix --all.
