package io.shareddb.engine.mongodb.process;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Selects the administrator's options that define the data. A temporary server gets no other option, because that could
 * name a file of the live server, size its memory, or restrict its clients. Immutable.
 */
public final class DataOptions {
    /** The parameters that decide which documents and definitions a server accepts. */
    private static final String LIMITS =
            "setParameter=(maxBSONDepth|indexMaxNumGeneratedKeysPerDocument|internalPipelineLengthLimit)=.*";

    private static final Pattern REQUIRED = Pattern.compile("--" + LIMITS);
    private static final Pattern INHERITED = Pattern.compile("--(" + LIMITS
            + "|setParameter=(featureFlag|timeseries).*|timeZoneInfo=.*|noscripting"
            + "|wiredTiger(\\w+Compress(or|ion)|(Collection|Index)ConfigString).*"
            + "|enableEncryption.*|(encryption|kmip|vault)(?!Rotate).*)");

    private final List<String> arguments;

    /** Takes the options of the live server. */
    public DataOptions(List<String> arguments) {
        this.arguments = List.copyOf(arguments);
    }

    /** Returns whether a temporary server needs the live server's value of a parameter, which sizes no memory. */
    public static boolean definesData(String parameter) {
        return INHERITED.matcher("--setParameter=" + parameter + "=").matches() && !parameter.contains("Memory");
    }

    /** Returns the options for a temporary server. The files that a rebuild creates keep their compression. */
    List<String> inherited() {
        return arguments.stream().filter(INHERITED.asMatchPredicate()).toList();
    }

    /** Implements {@link io.shareddb.engine.spi.EngineProvider#requiredOptions}. A backup holds no data files. */
    public List<String> required() {
        return arguments.stream().filter(REQUIRED.asMatchPredicate()).sorted().toList();
    }
}
