<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.shareddb</groupId>
    <artifactId>shareddb</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>shareddb-replication</artifactId>
  <packaging>pom</packaging>
  <name>Shared DB: replication modules</name>
  <description>The replicated log and the engine families</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <modules>
    <module>shareddb-log</module>
    <module>shareddb-engine</module>
    <module>shareddb-engine-mysql</module>
    <module>shareddb-engine-postgresql</module>
    <module>shareddb-engine-mongodb</module>
  </modules>
</project>
