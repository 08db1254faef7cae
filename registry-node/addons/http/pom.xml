<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.epmesh</groupId>
    <artifactId>epmesh-addons</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>epmesh-http</artifactId>
  <name>epmesh http</name>
  <description>The HTTP interface, the metrics and the dashboard.</description>

  <dependencies>
    <dependency>
      <groupId>io.epmesh</groupId>
      <artifactId>epmesh-relay</artifactId>
    </dependency>
    <dependency>
      <groupId>io.epmesh</groupId>
      <artifactId>epmesh-dns</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.epmesh</groupId>
      <artifactId>epmesh-relay</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <!-- The dashboard. -->
      <resource>
        <directory>src/main/web</directory>
        <targetPath>io/epmesh/addon/http/web</targetPath>
      </resource>
    </resources>
  </build>
</project>
