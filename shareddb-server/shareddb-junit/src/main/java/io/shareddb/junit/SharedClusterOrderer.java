package io.shareddb.junit;

import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;

/**
 * Orders test classes so that each shared cluster starts once. Classes that use no shared cluster run first. To enable
 * it, set {@code junit.jupiter.testclass.order.default} to the name of this class.
 */
public final class SharedClusterOrderer implements ClassOrderer {
    /** Creates the orderer. JUnit calls this constructor. */
    public SharedClusterOrderer() {}

    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors()
                .sort(Comparator.comparing(SharedClusterOrderer::clusterKey)
                        .thenComparing(type -> type.getTestClass().getName()));
    }

    private static String clusterKey(ClassDescriptor type) {
        return type.findAnnotation(SharedDbTest.class)
                .filter(annotation -> !annotation.exclusive())
                .map(annotation -> annotation.mode() + " " + annotation.nodes() + " "
                        + Stream.of(annotation.settings()).sorted().toList())
                .orElse("");
    }
}
