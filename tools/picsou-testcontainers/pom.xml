<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.picsou</groupId>
    <artifactId>picsou</artifactId>
    <version>1.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>picsou-testcontainers</artifactId>
  <description>For tests of users: two etcd clusters in containers, and a link between them.</description>

  <dependencies>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <!-- The same broker, workers and connectors as in the examples. -->
      <resource>
        <directory>${project.basedir}/../../examples</directory>
        <targetPath>io/picsou/testcontainers</targetPath>
        <includes>
          <include>compose/broker.*</include>
          <include>compose/worker.*</include>
          <include>connect/*/*.json</include>
        </includes>
      </resource>
    </resources>
  </build>
</project>
