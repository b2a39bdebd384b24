<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of Consume.java, for .ci/checks/logical.py. This project is not a module of the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.shareddb.checks</groupId>
  <artifactId>debezium</artifactId>
  <version>1</version>
  <properties>
    <debezium.version>3.8.0.Final</debezium.version>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.debezium</groupId>
      <artifactId>debezium-embedded</artifactId>
      <version>${debezium.version}</version>
    </dependency>
    <dependency>
      <groupId>io.debezium</groupId>
      <artifactId>debezium-connector-postgres</artifactId>
      <version>${debezium.version}</version>
    </dependency>
  </dependencies>
</project>
