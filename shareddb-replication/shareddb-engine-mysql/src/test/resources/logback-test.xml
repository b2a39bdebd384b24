<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n</pattern></encoder>
  </appender>
  <logger name="io.microraft" level="${shareddb.tests.raft.level:-ERROR}"/>
  <logger name="io.shareddb.log.segment" level="${shareddb.tests.segment.level:-ERROR}"/>
  <root level="${shareddb.tests.level:-INFO}">
    <appender-ref ref="console"/>
  </root>
</configuration>
