<!--
  gossip-stack = tunnel: peers connect only to the GossipRouters that join names.
  The peer fills in addresses and ports from its settings.
-->
<config xmlns="urn:org:jgroups">
    <TUNNEL bundler_type="no-bundler" tcp_nodelay="true" reconnect_interval="1s"
            heartbeat_interval="2s" heartbeat_timeout="8s"/>
    <PING/>
    <MERGE3 min_interval="1s" max_interval="3s"/>
    <FD_ALL3 interval="2s" timeout="6s"/>
    <VERIFY_SUSPECT2 timeout="1s"/>
    <pbcast.NAKACK2 use_mcast_xmit="false"/>
    <UNICAST3 xmit_interval="100ms" conn_close_timeout="5s"/>
    <pbcast.STABLE/>
    <pbcast.GMS join_timeout="1s" max_join_attempts="3" leave_timeout="500ms"
                view_ack_collection_timeout="500ms"/>
    <!-- Paces large states, which would overflow the queues on the way. -->
    <UFC max_credits="256K"/>
</config>
