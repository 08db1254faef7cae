<!--
  gossip-stack = tcp: each peer connects to each other one, and finds them through join.
  The peer fills in addresses and ports from its settings.
-->
<config xmlns="urn:org:jgroups">
    <!-- A bundler's one thread would wait for each host that is down. -->
    <TCP bundler_type="no-bundler" tcp_nodelay="true" enable_suspect_events="true"
         sock_conn_timeout="1500ms" peer_addr_read_timeout="3s" max_length="1M"
         buffered_input_stream_size="8K" buffered_output_stream_size="8K"/>
    <TCPPING async_discovery_use_separate_thread_per_request="true" port_range="0"
             max_dynamic_hosts="128"/>
    <MERGE3 min_interval="1s" max_interval="3s"/>
    <FD_ALL3 interval="2s" timeout="6s"/>
    <VERIFY_SUSPECT2 timeout="1s"/>
    <pbcast.NAKACK2 use_mcast_xmit="false"/>
    <UNICAST3 conn_close_timeout="5s"/>
    <pbcast.STABLE/>
    <pbcast.GMS join_timeout="1s" max_join_attempts="3" leave_timeout="500ms"
                view_ack_collection_timeout="500ms"/>
</config>
