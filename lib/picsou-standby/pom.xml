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
  <artifactId>picsou-standby</artifactId>
  <description>What keeps a standby of etcd: failover, the mirror, and the controller behind picsou connect. Not a public API.</description>

  <properties>
    <!-- The tests run with the client that the command ships. -->
    <kafka.version>${kafka.newest.version}</kafka.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-runner</artifactId>
    </dependency>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-log</artifactId>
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
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-etcd-replication</artifactId>
    </dependency>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-etcd-client</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-etcd-replication</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- A real client, for tests of a failover. It needs the Vert.x that picsou-etcd-client excludes. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-grpc</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-testkit</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- For the fixture SlowDisk. -->
    <dependency>
      <groupId>net.java.dev.jna</groupId>
      <artifactId>jna</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The model tests run long enough for thorough compilation. -->
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${test.jvm} ${model.jit}</argLine>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
