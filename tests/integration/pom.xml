<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.halcyon</groupId>
    <artifactId>halcyon</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>integration</artifactId>
  <description>Tests only: embedded clusters, Raft groups, the command and the examples of the manual.</description>

  <dependencies>
    <dependency><groupId>io.halcyon</groupId><artifactId>cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>cli</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>cluster</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>raft-storage</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>sql</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>testkit</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-xml</artifactId><scope>test</scope></dependency>
    <dependency><groupId>jakarta.servlet</groupId><artifactId>jakarta.servlet-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava-jre.version}</version><scope>test</scope></dependency>
    <dependency>
      <!-- Only for the order: on two cores, the clusters of a second module would cause elections here. -->
      <groupId>io.halcyon</groupId><artifactId>client-suites</artifactId><version>${project.version}</version><type>pom</type>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <properties>
    <!-- Its tests spend much of their time waiting for elections and leases. -->
    <halcyon.forks>4</halcyon.forks>
    <halcyon.groups>${halcyon.integrationGroups}</halcyon.groups>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The classes that share clusters follow each other. -->
          <runOrder>reversealphabetical</runOrder>
          <environmentVariables>
            <!-- For the servers that `halcyon cluster` starts, which live for seconds. -->
            <HALCYON_JAVA_OPTS>${halcyon.test.jit}</HALCYON_JAVA_OPTS>
          </environmentVariables>
          <systemPropertyVariables>
            <!-- Not in junit-platform.properties, which JUnit5IT's old JUnit would read too. -->
            <junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
            <junit.jupiter.extensions.autodetection.include>io.halcyon.*</junit.jupiter.extensions.autodetection.include>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <!-- JUnit5IT runs @HalcyonTest on an old JUnit, which must stay off the class path of this build. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>junit5</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <skip>${skipTests}</skip>
              <artifactItems>
                <artifactItem>
                  <groupId>org.junit.platform</groupId>
                  <artifactId>junit-platform-console-standalone</artifactId>
                  <version>${junit5-platform.version}</version>
                  <destFileName>junit5.jar</destFileName>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
