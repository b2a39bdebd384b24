<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.shareddb</groupId>
    <artifactId>shareddb</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>shareddb-node</artifactId>
  <name>Shared DB: node</name>
  <description>A complete, embeddable node: its settings and the wiring of all modules</description>

  <properties>
    <module.name>io.shareddb.node</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.shareddb</groupId>
      <artifactId>shareddb-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.shareddb</groupId>
      <artifactId>shareddb-proxy</artifactId>
    </dependency>
    <dependency>
      <groupId>io.shareddb</groupId>
      <artifactId>shareddb-ui</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
    </dependency>
    <dependency>
      <!-- BoringSSL makes TLS cheaper for clients, forwarded sessions and the log. The fallback is the JDK's TLS. -->
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.shareddb</groupId>
          <artifactId>shareddb-test-rules</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.shareddb</groupId>
          <artifactId>shareddb-proxy-mysql</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.shareddb</groupId>
          <artifactId>shareddb-log</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>ch.qos.logback</groupId>
          <artifactId>logback-classic</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
