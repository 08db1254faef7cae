<#-- The template of the file "copyright". The licences come from the POMs. Those do not name the code
     that a library embeds, so each library needs a line here: by its artifact, or by its group. -->
<#assign credits = {
  "bcprov-jdk18on": "The Legion of the Bouncy Castle Inc.",
  "caffeine": "Ben Manes",
  "commons-codec": "the Apache Software Foundation",
  "commons-csv": "the Apache Software Foundation",
  "commons-io": "the Apache Software Foundation",
  "error_prone_annotations": "the Error Prone authors",
  "io.netty": "the Netty project; see netty/NOTICE.txt for parts by others",
  "jackson-core": "the Jackson project; parts are MIT and BSD-2-Clause",
  "jackson-jr-objects": "the Jackson project",
  "jgroups": "the JGroups project",
  "netty-common": "the Netty project; contains JCTools, Apache-2.0",
  "netty-tcnative-boringssl-static": "the Netty project; contains BoringSSL and APR",
  "pcollections": "Copyright 2008 Harold Cooper, 2015 The pcollections Authors",
  "postgresql": "the PostgreSQL Global Development Group and OnGres"
}>
<#-- These have a jar for each processor, but the plugin lists them once. -->
<#assign native = ["netty-tcnative-boringssl-static", "netty-transport-native-epoll"]>
epmesh: Copyright 2026 The epmesh authors, Apache-2.0.

This package also contains the following. The directory licenses has the
texts and notices that come with each.

<#list dependencyMap?sort_by(["key", "artifactId"]) as entry>
  <#assign name = entry.key.artifactId, credit = credits[name]!credits[entry.key.groupId]!"">
  <#if credit == "">
    <#stop "check the licence of ${name}, and add it to registry-node/cli/src/archive/copyright.ftl">
  </#if>
  <#list native?seq_contains(name)?then(["-linux-aarch_64", "-linux-x86_64"], [""]) as classifier>
${name}-${entry.key.version}${classifier}
    ${entry.value?join(" or ")}, ${credit}
  </#list>
</#list>
