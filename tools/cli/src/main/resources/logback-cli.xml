<!-- Commands: warnings to standard error, so that output stays clean. -->
<configuration>
  <property scope="context" name="halcyon.log.commands" value="true"/>
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="io.halcyon.cli.output.TextLogEncoder"><brief>true</brief></encoder>
  </appender>
  <!-- The command itself says what went wrong. -->
  <logger name="io.grpc" level="OFF"/>
  <logger name="io.halcyon.client.shaded.io.grpc" level="OFF"/>
  <logger name="io.netty" level="ERROR"/>
  <logger name="io.halcyon.client.shaded.io.netty" level="ERROR"/>
  <logger name="org.testcontainers" level="ERROR"/>
  <!-- It would log signed headers, a session token among them. -->
  <logger name="software.amazon.awssdk" level="WARN"/>
  <root level="${HALCYON_LOG_LEVEL:-WARN}"><appender-ref ref="err"/></root>
</configuration>
