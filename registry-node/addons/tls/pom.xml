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

  <artifactId>epmesh-tls</artifactId>
  <name>epmesh tls</name>
  <description>Certificates for TLS between nodes, and Erlang's flags for them.</description>

  <dependencies>
    <dependency>
      <groupId>io.epmesh</groupId>
      <artifactId>epmesh-dns</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
