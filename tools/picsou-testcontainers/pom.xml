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
  <artifactId>picsou-testcontainers</artifactId>
  <description>Testcontainers for two replicated etcd clusters, with fault injection and failover.</description>

  <properties>
    <undocumented>false</undocumented>
    <skipTests>${skip.tools}</skipTests>
  </properties>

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
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <!-- Without this, the older version that Docker's client names may win in a user's project. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-annotations</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
    </dependency>
    <!-- The example in docs/testcontainers.md uses this client. -->
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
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
          <include>pair.properties</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <!-- Users install this library alone, so its published POM must not refer to the parent. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>installed-pom</id>
            <phase>process-resources</phase>
            <configuration>
              <flattenMode>oss</flattenMode>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>declares-what-it-uses</id>
            <goals>
              <goal>analyze-only</goal>
            </goals>
            <configuration>
              <failOnWarning>true</failOnWarning>
              <ignoreNonCompile>true</ignoreNonCompile>
              <ignoredUsedUndeclaredDependencies>
                <!-- Testcontainers contains the implementation of this API, so it must choose the version. -->
                <dependency>com.github.docker-java:docker-java-api</dependency>
                <!-- These are parts of junit-jupiter. -->
                <dependency>org.junit.jupiter</dependency>
              </ignoredUsedUndeclaredDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <!-- The same classes, with the oldest Testcontainers and the libraries that it brings. -->
            <id>oldest-testcontainers</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <includes>
                <include>**/LinkageTest</include>
              </includes>
              <reportNameSuffix>oldest</reportNameSuffix>
              <classpathDependencyExcludes>
                <exclude>org.testcontainers:*</exclude>
                <exclude>com.github.docker-java:*</exclude>
                <exclude>org.apache.commons:commons-compress</exclude>
              </classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <dependency>
                  <groupId>org.testcontainers</groupId>
                  <artifactId>testcontainers</artifactId>
                  <version>${testcontainers.oldest.version}</version>
                  <!-- These are on the class path already. -->
                  <exclusions>
                    <exclusion>
                      <groupId>com.fasterxml.jackson.core</groupId>
                      <artifactId>*</artifactId>
                    </exclusion>
                    <exclusion>
                      <groupId>net.java.dev.jna</groupId>
                      <artifactId>*</artifactId>
                    </exclusion>
                  </exclusions>
                </dependency>
              </additionalClasspathDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
