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

  <artifactId>shareddb-server</artifactId>
  <packaging>pom</packaging>
  <name>Shared DB: server modules</name>
  <description>The proxy, the node, the launcher, the JUnit extension and the BOM</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <modules>
    <module>shareddb-proxy</module>
    <module>shareddb-proxy-mysql</module>
    <module>shareddb-proxy-postgresql</module>
    <module>shareddb-proxy-mongodb</module>
    <module>shareddb-node</module>
    <module>shareddb-s3</module>
    <module>shareddb-launcher</module>
    <module>shareddb-junit</module>
    <module>shareddb-bom</module>
  </modules>
</project>
