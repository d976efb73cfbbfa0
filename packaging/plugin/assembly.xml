<?xml version="1.0" encoding="UTF-8"?>
<!-- A plugin archive in the layout of Confluent's components: its one top directory also works unpacked in a worker's
     plugin.path. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>plugin</id>
  <formats>
    <format>zip</format>
  </formats>
  <baseDirectory>${project.artifactId}-${project.version}</baseDirectory>
  <!-- The modes are explicit, so that the archive does not depend on the builder's umask. -->
  <files>
    <file>
      <source>${maven.multiModuleProjectDirectory}/packaging/plugin/manifest.json</source>
      <filtered>true</filtered>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>${project.basedir}/README.md</source>
      <outputDirectory>doc</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>${maven.multiModuleProjectDirectory}/LICENSE</source>
      <outputDirectory>doc</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>${maven.multiModuleProjectDirectory}/NOTICE</source>
      <outputDirectory>doc</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>${maven.multiModuleProjectDirectory}/packaging/plugin/assets/picsou.svg</source>
      <outputDirectory>assets</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
  </files>
  <fileSets>
    <!-- The pages refer to the examples by ../examples. -->
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}/docs</directory>
      <outputDirectory>doc/docs</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}/examples</directory>
      <outputDirectory>doc/examples</outputDirectory>
      <excludes>
        <exclude>**/target/**</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}/examples/connect</directory>
      <outputDirectory>etc</outputDirectory>
      <includes>
        <include>*/*-${plugin.type}*.json</include>
      </includes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
  <dependencySets>
    <dependencySet>
      <scope>runtime</scope>
      <outputDirectory>lib</outputDirectory>
      <fileMode>0644</fileMode>
      <useProjectArtifact>true</useProjectArtifact>
      <excludes>
        <exclude>io.picsou:picsou-grpc-stand-ins</exclude>
      </excludes>
    </dependencySet>
    <!-- A worker searches a plugin's jars in the order of their names. The stand-ins come last, so that a user's jar can
         provide the real classes. -->
    <dependencySet>
      <scope>runtime</scope>
      <outputDirectory>lib</outputDirectory>
      <outputFileNameMapping>zz-${artifact.artifactId}-${artifact.version}.jar</outputFileNameMapping>
      <fileMode>0644</fileMode>
      <useProjectArtifact>false</useProjectArtifact>
      <includes>
        <include>io.picsou:picsou-grpc-stand-ins</include>
      </includes>
    </dependencySet>
  </dependencySets>
</assembly>
