<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.halcyon</groupId>
    <artifactId>halcyon</artifactId>
    <version>0.6.0-SNAPSHOT</version>
  </parent>
  <artifactId>router</artifactId>
  <description>The router process: routing, coordination, the public gRPC API, HTTP.</description>

  <dependencies>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>proto</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>rpc</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>txn</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>txn-wire</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-jdk</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>sql</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>backup</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <!-- Users who feed Kafka bring its client: docs/develop/change-feeds.md. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>txn</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

</project>
