<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <!-- Flowable logs each failed request, which the suite counts. -->
  <logger name="org.flowable.common.engine.impl.interceptor.CommandContext" level="OFF"/>
  <root level="ERROR"><appender-ref ref="out"/></root>
</configuration>
