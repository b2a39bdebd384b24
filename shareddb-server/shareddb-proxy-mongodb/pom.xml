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

  <artifactId>shareddb-proxy-mongodb</artifactId>
  <name>Shared DB: MongoDB proxy</name>
  <description>The proxy that presents a cluster as one MongoDB server</description>

  <properties>
    <module.name>io.shareddb.proxy.mongodb</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.shareddb</groupId>
      <artifactId>shareddb-proxy</artifactId>
    </dependency>
    <dependency>
      <groupId>io.shareddb</groupId>
      <artifactId>shareddb-engine-mongodb</artifactId>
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
          <artifactId>shareddb-log</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.shareddb</groupId>
          <artifactId>shareddb-proxy</artifactId>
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
