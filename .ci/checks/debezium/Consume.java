import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.util.Properties;

/** Prints the events of a Debezium connector. Each argument is a property of the form {@code name=value}. */
class Consume {
    public static void main(String[] arguments) {
        Properties properties = new Properties();
        for (String argument : arguments) {
            properties.setProperty(argument.split("=", 2)[0], argument.split("=", 2)[1]);
        }
        DebeziumEngine.create(Json.class)
                .using(properties)
                .using((success, message, error) -> System.out.println("ended: " + message + ": " + error))
                .notifying(event -> System.out.println(event.value()))
                .build()
                .run();
    }
}
