<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>distribution</id>
  <formats><format>tar.gz</format></formats>
  <baseDirectory>halcyon-${project.version}</baseDirectory>
  <files>
    <file><source>${project.basedir}/../../halcyon</source><outputDirectory>bin</outputDirectory><fileMode>0755</fileMode></file>
    <file><source>${project.basedir}/../../LICENSE</source></file>
    <file><source>${project.basedir}/../../NOTICE</source></file>
    <file><source>${project.basedir}/../../README.md</source></file>
    <file><source>${project.basedir}/../../CHANGELOG.md</source></file>
    <file><source>${project.build.directory}/${project.build.finalName}.jar</source><outputDirectory>lib</outputDirectory></file>
  </files>
  <fileSets>
    <fileSet><directory>${project.basedir}/../chaos/target/jars</directory><outputDirectory>lib/chaos</outputDirectory></fileSet>
    <fileSet><directory>${project.build.directory}/jars</directory><outputDirectory>lib</outputDirectory></fileSet>
    <fileSet><directory>${project.basedir}/../../deploy/config</directory><outputDirectory>config</outputDirectory></fileSet>
    <fileSet><directory>${project.basedir}/../../docs</directory><outputDirectory>docs</outputDirectory></fileSet>
    <fileSet>
      <directory>${project.basedir}/../../examples</directory>
      <outputDirectory>examples</outputDirectory>
      <excludes><exclude>**/target/**</exclude><exclude>**/node_modules/**</exclude></excludes>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/../../proto/src/main/proto</directory>
      <outputDirectory>proto</outputDirectory>
      <excludes><exclude>halcyon/internal/**</exclude></excludes>
    </fileSet>
    <!-- What bin/halcyon install copies; ./halcyon dist has put it there. -->
    <fileSet><directory>${project.build.directory}/repository</directory><outputDirectory>repository</outputDirectory></fileSet>
  </fileSets>
</assembly>
