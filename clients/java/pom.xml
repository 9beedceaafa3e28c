<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.halcyon</groupId>
    <artifactId>halcyon</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>client</artifactId>
  <description>The Java client library.</description>

  <properties>
    <!-- The oldest Java that applications may run on. -->
    <maven.compiler.release>17</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>proto</artifactId></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>rpc</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- Only for ClientMetrics. Applications bring their own version, so it is not shaded. -->
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.halcyon</groupId><artifactId>core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Else a second build would take the shaded jar for its input. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <!-- One jar with private copies of gRPC, Netty, protobuf and Guava, so that an application's versions do not matter. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>shade</id>
            <goals><goal>shade</goal></goals>
            <configuration>
              <artifactSet>
                <includes>
                  <include>io.halcyon:*</include>
                  <include>io.grpc:*</include>
                  <include>io.netty:*</include>
                  <include>io.perfmark:*</include>
                  <include>com.google.protobuf:protobuf-java</include>
                  <include>com.google.guava:guava</include>
                  <include>com.google.guava:failureaccess</include>
                  <include>com.google.code.gson:gson</include>
                </includes>
                <excludes>
                  <exclude>io.grpc:grpc-services</exclude>
                  <exclude>io.netty:netty-codec-socks</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>**/*.proto</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <exclude>META-INF/versions/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Shading would rewrite these; the transformers below add them unchanged. -->
                  <artifact>io.halcyon:rpc</artifact>
                  <excludes>
                    <exclude>io/halcyon/rpc/Endpoints.class</exclude>
                    <exclude>io/halcyon/rpc/tls/Login.class</exclude>
                    <exclude>io/halcyon/rpc/tls/Tls.class</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation><pattern>io.grpc.</pattern><shadedPattern>io.halcyon.client.shaded.io.grpc.</shadedPattern></relocation>
                <relocation><pattern>io.netty.</pattern><shadedPattern>io.halcyon.client.shaded.io.netty.</shadedPattern></relocation>
                <relocation><pattern>io.perfmark.</pattern><shadedPattern>io.halcyon.client.shaded.io.perfmark.</shadedPattern></relocation>
                <relocation><pattern>com.google.</pattern><shadedPattern>io.halcyon.client.shaded.com.google.</shadedPattern></relocation>
                <relocation><pattern>io.halcyon.proto.</pattern><shadedPattern>io.halcyon.client.shaded.proto.</shadedPattern></relocation>
                <relocation>
                  <pattern>io.halcyon.rpc.</pattern>
                  <shadedPattern>io.halcyon.client.shaded.rpc.</shadedPattern>
                  <!-- Public API, like io.halcyon.core: see GrpcSecurity. -->
                  <excludes>
                    <exclude>io.halcyon.rpc.Endpoints</exclude>
                    <exclude>io.halcyon.rpc.tls.*</exclude>
                  </excludes>
                </relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>io/halcyon/rpc/Endpoints.class</resource>
                  <file>${project.basedir}/../../lib/rpc/target/classes/io/halcyon/rpc/Endpoints.class</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>io/halcyon/rpc/tls/Login.class</resource>
                  <file>${project.basedir}/../../lib/rpc/target/classes/io/halcyon/rpc/tls/Login.class</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>io/halcyon/rpc/tls/Tls.class</resource>
                  <file>${project.basedir}/../../lib/rpc/target/classes/io/halcyon/rpc/tls/Tls.class</file>
                </transformer>
              </transformers>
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
              <!-- Not `includes`: a -Dtest=... is meant for the other execution. -->
              <test>PackagedClientCheck</test>
              <systemPropertyVariables>
                <halcyon.client.jar>${project.build.directory}/${project.build.finalName}.jar</halcyon.client.jar>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>publish</id>
      <build>
        <plugins>
          <plugin>
            <!-- After compiling: only for the sources and Javadoc of the API that comes from there. -->
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>prepare-package</phase>
                <goals><goal>add-source</goal></goals>
                <configuration>
                  <sources>
                    <source>../../lib/core/src/main/java</source>
                    <source>../../lib/rpc/src/main/java</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <sourceFileIncludes>
                <include>io/halcyon/client/*.java</include>
                <include>io/halcyon/core/failure/*.java</include>
                <include>io/halcyon/core/hlc/HlcTimestamp.java</include>
                <include>io/halcyon/core/id/RequestId.java</include>
                <include>io/halcyon/rpc/Endpoints.java</include>
                <include>io/halcyon/rpc/tls/*.java</include>
              </sourceFileIncludes>
            </configuration>
            <executions><execution><id>javadoc</id><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
