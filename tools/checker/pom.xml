<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.halcyon</groupId>
    <artifactId>halcyon</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>checker</artifactId>
  <description>History model and consistency checkers: a pure library.</description>

  <dependencies>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>all</id>
      <activation><property><name>all</name></property></activation>
      <dependencies>
        <dependency>
          <!-- Only for the order: the SQL modules are the longest chain of the build and go first. This module and
               those that need it then use the second core while the SQL engine compiles. -->
          <groupId>io.halcyon</groupId><artifactId>sql-planner</artifactId><version>${project.version}</version><type>pom</type>
          <scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
