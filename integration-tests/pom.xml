<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.picsou</groupId>
    <artifactId>picsou</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>integration-tests</artifactId>
  <description>Tests of the built plugins and the command with real servers, and checks of the architecture, the public API and the docs.</description>

  <properties>
    <!-- This module has only tests, so it has no jar. -->
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-bench</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The command's test helpers. -->
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-cli</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- The etcd processes of a test. -->
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-etcd</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>picsou-rsm</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- These two only determine the build order. Their jars run in separate processes. -->
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>kafka-dist</artifactId>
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
    <dependency>
      <groupId>io.picsou</groupId>
      <artifactId>kafka-newest</artifactId>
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
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <picsou.it.kafka-libs>${project.basedir}/kafka-dist/target/libs</picsou.it.kafka-libs>
            <picsou.it.newest-kafka-libs>${project.basedir}/kafka-newest/target/libs</picsou.it.newest-kafka-libs>
            <picsou.it.jmx-exporter>${project.basedir}/kafka-newest/target/jmx-exporter/jmx_prometheus_javaagent.jar</picsou.it.jmx-exporter>
            <picsou.it.file-plugins>${project.basedir}/kafka-dist/target/plugins</picsou.it.file-plugins>
            <picsou.it.examples>${project.basedir}/../examples</picsou.it.examples>
            <picsou.it.source-archive>${project.basedir}/../picsou-connect-source/target/picsou-connect-source-${project.version}-plugin.zip</picsou.it.source-archive>
            <picsou.it.sink-archive>${project.basedir}/../picsou-connect-sink/target/picsou-connect-sink-${project.version}-plugin.zip</picsou.it.sink-archive>
            <org.slf4j.simpleLogger.defaultLogLevel>warn</org.slf4j.simpleLogger.defaultLogLevel>
          </systemPropertyVariables>
          <environmentVariables>
            <!-- Testcontainers' clean-up image cannot be pulled everywhere, so ContainerFixture does its job. -->
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
