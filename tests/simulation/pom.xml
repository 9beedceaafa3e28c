<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.halcyon</groupId>
    <artifactId>halcyon</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>simulation</artifactId>
  <description>Tests only: deterministic simulations of the clock, transaction and replication protocols.</description>

  <dependencies>
    <dependency><groupId>io.halcyon</groupId><artifactId>txn</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>checker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>node</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>router</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
  <properties>
    <!-- Simulations run the same loops for minutes on virtual time: they gain from C2, and pauses do no harm. -->
    <halcyon.forks>1</halcyon.forks>
    <halcyon.test.jit>-XX:+TieredCompilation</halcyon.test.jit>
    <halcyon.test.memory>-Xms1g -Xmx2g -XX:+UseParallelGC</halcyon.test.memory>
  </properties>
  <profiles>
    <profile>
      <id>all</id>
      <activation><property><name>all</name></property></activation>
      <dependencies>
        <dependency>
          <!-- Only for the order: this one thread then runs beside chaos-tests, which often waits. -->
          <groupId>io.halcyon</groupId><artifactId>integration</artifactId><version>${project.version}</version><type>pom</type>
          <scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
