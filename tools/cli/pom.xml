<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.halcyon</groupId>
    <artifactId>halcyon</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>cli</artifactId>
  <description>The halcyon command.</description>

  <properties>
    <!-- The commit that nodes, routers and the command report; ./halcyon sets it from git. -->
    <halcyon.commit/>
  </properties>

  <dependencies>
    <dependency><groupId>io.halcyon</groupId><artifactId>testkit</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>router</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>backup</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>certificates</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>checker</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>verify</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>chaos</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>bench</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-csv</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <!-- Whoever feeds Kafka brings its client: docs/develop/change-feeds.md. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>provided</scope></dependency>
    <!-- The codecs that the client's jar lacks; zstd comes with backup. -->
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><scope>runtime</scope></dependency>
    <dependency>
      <!-- Only so that it is built before PackagedJarsCheck reads its jar. -->
      <groupId>io.halcyon</groupId><artifactId>testcontainers</artifactId><version>${project.version}</version><type>pom</type>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava-jre.version}</version></dependency>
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
              <includes><include>**/*.class</include></includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Here, not in rpc, which reads it: Maven recompiles every module that depends on a changed jar. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>commit</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}/META-INF/halcyon</outputDirectory>
              <propertiesEncoding>UTF-8</propertiesEncoding>
              <resources><resource><directory>src/main/filtered</directory><filtering>true</filtering></resource></resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>packaged</id>
            <phase>integration-test</phase>
            <goals><goal>test</goal></goals>
            <configuration>
              <test>PackagedJarsCheck</test>
              <systemPropertyVariables><halcyon.version>${project.version}</halcyon.version></systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- What ./halcyon and the distribution run with. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- What chaos-tests runs the servers with, whatever phase the build goes to. -->
            <id>runtime-classpath</id>
            <phase>process-classes</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/runtime.classpath</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>jars</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/jars</outputDirectory>
              <overWriteReleases>false</overWriteReleases>
              <overWriteSnapshots>true</overWriteSnapshots>
              <silent>true</silent>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- ./halcyon dist -->
      <id>distribution</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>distribution</id>
                <phase>package</phase>
                <goals><goal>single</goal></goals>
                <configuration>
                  <descriptors><descriptor>src/main/assembly/distribution.xml</descriptor></descriptors>
                  <finalName>halcyon-${project.version}</finalName>
                  <appendAssemblyId>false</appendAssemblyId>
                  <attach>false</attach>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
