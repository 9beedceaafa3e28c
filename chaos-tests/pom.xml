<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.halcyon</groupId>
    <artifactId>halcyon</artifactId>
    <version>0.6.0-SNAPSHOT</version>
  </parent>
  <artifactId>chaos-tests</artifactId>
  <description>Runs of `chaos` against servers as cli built them, short in every build and long by command; and the Helm chart, with its pods as containers.</description>

  <dependencies>
    <dependency><groupId>io.halcyon</groupId><artifactId>chaos</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>testcontainers</artifactId><scope>test</scope></dependency>
    <dependency>
      <!-- Only so that it is built before: the servers are run from its class path, none of it is on ours. -->
      <groupId>io.halcyon</groupId><artifactId>cli</artifactId><version>${project.version}</version><type>pom</type>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <!-- Only for the order: starting servers here would starve that module's embedded clusters. -->
      <groupId>io.halcyon</groupId><artifactId>integration</artifactId><version>${project.version}</version><type>pom</type>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency>
      <groupId>io.halcyon</groupId><artifactId>testkit</artifactId><type>test-jar</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-batch</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-rbac</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-autoscaling</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <properties>
    <!-- How long the crash tests go on with faults; the default is one of each kind. -->
    <halcyon.chaos.seconds/>
    <!-- Each test has many processes, and the machine's network or engine, to itself. -->
    <halcyon.forks>1</halcyon.forks>
    <!-- What the servers' image is built on; deploy/docker/prepare-debian.sh makes it. -->
    <halcyon.chaos.base-image>halcyon-base</halcyon.chaos.base-image>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <halcyon.chaos.seconds>${halcyon.chaos.seconds}</halcyon.chaos.seconds>
            <halcyon.chaos.classes>${project.basedir}/../tools/cli/target/classes</halcyon.chaos.classes>
            <halcyon.chaos.classpath-file>${project.basedir}/../tools/cli/target/runtime.classpath</halcyon.chaos.classpath-file>
            <halcyon.chaos.sources>${project.basedir}/..</halcyon.chaos.sources>
            <halcyon.chaos.base-image>${halcyon.chaos.base-image}</halcyon.chaos.base-image>
            <halcyon.chaos.directory>${project.build.directory}/chaos</halcyon.chaos.directory>
          </systemPropertyVariables>
          <environmentVariables>
            <!-- Both would have Testcontainers fetch images of its own: to clean up, which the tests do
                 themselves, and to find out where ports are when it runs in a container. -->
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!-- ./halcyon test -Pchaos: ten minutes of every fault and workload, on each backend. -->
    <profile>
      <id>chaos</id>
      <properties><halcyon.chaos.seconds>600</halcyon.chaos.seconds></properties>
    </profile>
  </profiles>

</project>
