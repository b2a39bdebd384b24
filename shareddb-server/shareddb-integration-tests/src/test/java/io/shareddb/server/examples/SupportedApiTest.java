package io.shareddb.server.examples;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks the packages that {@code docs/reference/java-api.md} names as supported against the compiled code. */
@Tag(Tags.SLOW)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SupportedApiTest {
    private static final int MAX_TYPES = 250;
    private static final Pattern LISTED_PACKAGE = Pattern.compile("(?m)^\\| `(io\\.shareddb\\.[a-z.]+)` \\|");

    private final Set<String> sampledPackages = ConcurrentHashMap.newKeySet();
    private final Set<String> packages;
    private final JavaClasses classes;
    private final List<JavaClass> supported;

    SupportedApiTest() throws IOException {
        packages = LISTED_PACKAGE
                .matcher(Files.readString(Path.of("../../docs/reference/java-api.md")))
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
        classes = new ClassFileImporter().withImportOption(this::isNeeded).importPackages("io.shareddb");
        supported = classes.stream()
                .filter(type -> packages.contains(type.getPackageName()) && isVisibleType(type))
                .toList();
    }

    @Test
    void everyOtherPackageIsMarkedAsInternal() {
        assertThat(classes.stream()
                        .map(JavaClass::getPackage)
                        .filter(found -> !found.isAnnotatedWith("org.jetbrains.annotations.ApiStatus$Internal"))
                        .map(found -> found.getName())
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(packages);
    }

    @Test
    void fewTypesAreSupported() {

        assertThat(supported).hasSizeBetween(1, MAX_TYPES);
    }

    @Test
    void supportedTypesExposeNoInternalType() {
        Set<String> leaks = new TreeSet<>();
        for (JavaClass type : supported) {
            signatureTypes(type).stream()
                    .flatMap(used -> used.getAllInvolvedRawTypes().stream())
                    .filter(used -> used.getPackageName().startsWith("io.shareddb") && !supported.contains(used))
                    .forEach(used -> leaks.add(type.getName() + " exposes " + used.getName()));
        }

        assertThat(leaks).isEmpty();
    }

    /** Selects the supported classes, every package's annotations, and one class of each other package. */
    private boolean isNeeded(Location location) {
        if (!ImportOption.Predefined.DO_NOT_INCLUDE_TESTS.includes(location)
                || location.contains("-tests.jar")
                || location.contains("/shareddb/testing/")) {
            return false;
        }
        String uri = location.asURI().toString();
        String name = uri.substring(uri.lastIndexOf("io/shareddb/"), uri.lastIndexOf('/'))
                .replace('/', '.');
        return packages.contains(name) || uri.endsWith("/package-info.class") || sampledPackages.add(name);
    }

    private static List<JavaType> signatureTypes(JavaClass type) {
        List<JavaType> types = new ArrayList<>(type.getInterfaces());
        type.getSuperclass().ifPresent(types::add);
        types.addAll(type.getTypeParameters());
        type.getFields().stream().filter(SupportedApiTest::isVisible).forEach(field -> types.add(field.getType()));
        for (JavaCodeUnit method : type.getCodeUnits()) {
            if (isVisible(method)) {
                types.add(method.getReturnType());
                types.addAll(method.getParameterTypes());
                types.addAll(method.getTypeParameters());
                types.addAll(method.getExceptionTypes());
            }
        }
        return types;
    }

    private static boolean isVisibleType(JavaClass type) {
        return isVisible(type)
                && type.getEnclosingClass().map(SupportedApiTest::isVisibleType).orElse(true);
    }

    private static boolean isVisible(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }
}
