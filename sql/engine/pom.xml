<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.halcyon</groupId>
    <artifactId>halcyon</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>sql</artifactId>
  <description>SQL sessions, transactions, operators, DML, DDL and system catalogs over a narrow storage port.</description>

  <properties>
    <!-- No cluster runs here, so pauses do no harm, and this collector needs the least CPU. -->
    <halcyon.test.memory>-Xms1g -Xmx2g -XX:+UseSerialGC -XX:MetaspaceSize=512m</halcyon.test.memory>
  </properties>

  <dependencies>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>sql-syntax</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>sql-runtime</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>sql-planner</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.ongres.scram</groupId><artifactId>scram-common</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The recorded answers, which testkit asks of a cluster too. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-support</id>
            <goals><goal>test-jar</goal></goals>
            <!-- Other modules resolve it even when no tests are compiled. -->
            <configuration><skip>false</skip></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
