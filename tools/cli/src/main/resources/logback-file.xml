<!-- Servers inside a command: to a file, the terminal belongs to the command. -->
<configuration>
  <appender name="file" class="io.halcyon.cli.output.CheckedAppender">
    <file>${halcyon.log.file}</file>
    <encoder class="io.halcyon.cli.output.TextLogEncoder"/>
    <filter class="io.halcyon.cli.output.StaleLeaderWarningFilter"/>
  </appender>
  <logger name="org.apache.ratis" level="WARN"/>
  <!-- Its messages may quote the settings of a destination. -->
  <logger name="org.apache.kafka" level="OFF"/>
  <logger name="io.grpc" level="WARN"/>
  <logger name="io.halcyon.client.shaded.io.grpc" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.halcyon.client.shaded.io.netty" level="WARN"/>
  <root level="${HALCYON_LOG_LEVEL:-INFO}"><appender-ref ref="file"/></root>
</configuration>
