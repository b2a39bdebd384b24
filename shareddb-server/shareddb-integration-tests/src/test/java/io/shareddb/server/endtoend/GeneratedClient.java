package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Validates a node's OpenAPI document with OpenAPI Generator, generates a Java client from it, and runs a program with
 * that client.
 */
final class GeneratedClient {
    private static final Path GENERATOR =
            Path.of("target", "tools", "openapi-generator-cli.jar").toAbsolutePath();
    private static final String PROGRAM = """
            import org.openapitools.client.*;
            import org.openapitools.client.api.DefaultApi;
            import org.openapitools.client.model.*;

            class Program {
                public static void main(String[] arguments) throws ApiException {
                    ApiClient client = new ApiClient();
                    client.updateBaseUri(arguments[0]);
                    client.setRequestInterceptor(request -> request.header("Authorization", arguments[1]));
                    DefaultApi api = new DefaultApi(client);
                    System.out.println("nodes=" + api.getCluster().getNodes().size());
                    QueryResult result = api.query(new Query().sql("SELECT 6 * 7"), null, null);
                    System.out.println("answer=" + result.getRows().get(0).get(0));
                    api.storeSecret("generated", new StoreSecretRequest().value("generated"), null, null);
                    System.out.println("secret=" + api.readSecret("generated", null).getValue());
                    try {
                        api.getNode("nobody");
                    } catch (ApiException e) {
                        System.out.println("refusal=" + e.getCode());
                    }
                }
            }
            """;

    private GeneratedClient() {}

    /** Generates the client, runs the program, and returns the lines that it prints. */
    static List<String> run(Path folder, int port, String authorization) throws IOException, InterruptedException {
        Files.createDirectories(folder);
        Files.writeString(
                folder.resolve("openapi.json"),
                new ApiClient(port).get("/v1/openapi.json").text());
        Files.writeString(folder.resolve("Program.java"), PROGRAM);
        String classPath =
                String.join(File.pathSeparator, "classes", GENERATOR.toString(), System.getProperty("java.class.path"));
        execute(
                folder,
                "java",
                "-jar",
                GENERATOR.toString(),
                "generate",
                "-i",
                "openapi.json",
                "-g",
                "java",
                "--library=native",
                "--additional-properties=openApiNullable=false,useJakartaEe=true",
                "--global-property=apiDocs=false,modelDocs=false,apiTests=false,modelTests=false");
        execute(
                folder,
                "javac",
                "-proc:none",
                "-cp",
                classPath,
                "-sourcepath",
                "src/main/java",
                "-d",
                "classes",
                "Program.java");
        return execute(folder, "java", "-cp", classPath, "Program", "http://127.0.0.1:" + port, authorization);
    }

    private static List<String> execute(Path folder, String tool, String... arguments)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", tool).toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -Dfile.encoding=UTF-8");
        Path output = folder.resolve("output.txt");
        Process process = builder.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).as(tool + " ends").isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.exitValue()).as("%s", Files.readString(output)).isZero();
        return Files.readAllLines(output);
    }
}
