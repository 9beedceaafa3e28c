<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.halcyon</groupId>
    <artifactId>halcyon</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>cluster</artifactId>
  <description>Tests only: SQL on production routers and replicas that are joined in memory, without Ratis or sockets.</description>

  <dependencies>
    <dependency><groupId>io.halcyon</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>testkit</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>raft-storage</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>sql</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>checker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>chaos</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-support</id>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <!-- Other modules resolve it even when no tests are compiled. -->
              <skip>false</skip>
              <includes><include>io/halcyon/cluster/*.class</include><include>io/halcyon/node/**/*.class</include></includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
