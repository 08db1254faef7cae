<!--
  gossip-stack = udp: peers of one network segment find each other by multicast.
  The peer fills in addresses and ports from its settings.
-->
<config xmlns="urn:org:jgroups">
    <UDP bundler_type="no-bundler" ip_ttl="${jgroups.udp.ip_ttl:1}"
         mcast_addr="${jgroups.udp.mcast_addr}" mcast_port="${jgroups.udp.mcast_port:45588}"/>
    <PING/>
    <MERGE3 min_interval="1s" max_interval="3s"/>
    <!-- Notices a killed peer at once. Its TCP port has the number of the UDP port. -->
    <FD_SOCK2 offset="0" port_range="0"/>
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
