<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.picsou</groupId>
    <artifactId>picsou</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>picsou-pair</artifactId>
  <description>The controller behind picsou connect: it starts, repairs, drains and reverses a pair. Not a public API.</description>

  <properties>
    <!-- The tests run with the client that the command ships. -->
    <kafka.version>${kafka.newest.version}</kafka.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-etcd</artifactId>
    </dependency>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-runner</artifactId>
    </dependency>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
    </dependency>
    <!-- The connectors define which settings a pair file may have. -->
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-connect-source</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-connect-sink</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
