<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.epmesh</groupId>
    <artifactId>epmesh</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>epmesh-chaos-tests</artifactId>
  <name>epmesh chaos-tests</name>
  <description>Several hosts under faults. Knows the peer by its command line, HTTP and bytes only.</description>

  <properties>
    <test.tags>!timing &amp; !long</test.tags>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.epmesh</groupId>
      <artifactId>epmesh-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- What bin/chaos needs beside the classes of this module. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>test</includeScope>
              <includeTypes>jar</includeTypes>
              <outputDirectory>${project.build.directory}/libraries</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <!-- There is no main code, so the directory of its classes is missing. -->
            <arg>-Xlint:-path</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <!-- Failsafe runs the tests of this module with or without the tag "integration". -->
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <groups>pure</groups>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- A class waits about half of its time, and each has its own hosts. -->
          <forkCount>3</forkCount>
          <runOrder>alphabetical</runOrder>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>skipped-without-root</id>
            <phase>verify</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireProperty>
                  <level>WARN</level>
                  <property>user.name</property>
                  <regex>root</regex>
                  <regexMessage>Without root, all tests on several hosts and in containers were skipped, and those that change a file's owner. To run them: sudo bin/verify --all</regexMessage>
                </requireProperty>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Adds the tests with the tag "long", and gives others more seeds. -->
    <profile>
      <id>long</id>
      <properties>
        <test.tags>!timing</test.tags>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <epmesh.long>true</epmesh.long>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The timing run also has the tests with the tag "timed", and lets their times decide. -->
    <profile>
      <id>timing</id>
      <activation>
        <property>
          <name>test.tags</name>
          <value>timing</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <groups>timing | timed</groups>
              <forkCount>1</forkCount>
              <systemPropertyVariables>
                <epmesh.timing>true</epmesh.timing>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The tests run the jars in the directory epmesh.app. Without that property they run what this
         build packages, so that must come first. They must not see its classes. -->
    <profile>
      <id>own-app</id>
      <activation>
        <property>
          <name>!epmesh.app</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.epmesh</groupId>
          <artifactId>epmesh-cli</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
