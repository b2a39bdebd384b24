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

  <artifactId>shareddb-junit</artifactId>
  <name>Shared DB: JUnit extension</name>
  <description>Runs JUnit Jupiter tests against a real Shared DB cluster</description>

  <properties>
    <module.name>io.shareddb.junit</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.shareddb</groupId>
      <artifactId>shareddb-node</artifactId>
    </dependency>
    <!-- The application adds one of these families, and its engine. -->
    <dependency>
      <groupId>io.shareddb</groupId>
      <artifactId>shareddb-proxy-mysql</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.shareddb</groupId>
      <artifactId>shareddb-proxy-postgresql</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.shareddb</groupId>
      <artifactId>shareddb-proxy-mongodb</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- The application chooses its JUnit: 5.13 or newer. -->
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
