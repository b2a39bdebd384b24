package io.shareddb.engine;

import org.jspecify.annotations.Nullable;

/**
 * The product and version of a node's engine, which determine its compatibility with other nodes. Immutable.
 *
 * @param product the display name, for example {@code MariaDB}
 * @param version the version of that product
 * @param variant a property that depends on the machine, and that all engines of a cluster must share, such as
 *     {@code lower_case_table_names=1}; null if it is unknown
 */
public record EngineKind(
        String product, EngineVersion version, @Nullable String variant) {
    public EngineKind(String product, EngineVersion version) {
        this(product, version, null);
    }

    public EngineKind withVariant(@Nullable String newVariant) {
        return new EngineKind(product, version, newVariant);
    }

    /**
     * Parses the product and version that an engine reports.
     *
     * @param version for example {@code 11.4.5-MariaDB-log}
     */
    public static EngineKind of(String product, String version) {
        return new EngineKind(product, EngineVersion.parse(version));
    }

    /**
     * Returns whether the two engines can replicate and load snapshots from each other. That requires the same product
     * and series; the patch version may differ.
     */
    public boolean isCompatibleWith(EngineKind other) {
        return product.equals(other.product) && version.isSameSeries(other.version);
    }

    /** Returns the display name, for example {@code MySQL 9.7.4}. */
    public String describe() {
        return product + " " + version;
    }

    /** Returns the product and series, which all engines of a cluster share, for example {@code MySQL 9.7}. */
    public String series() {
        return product + " " + version.series();
    }

    /** Throws {@link EngineException} unless this engine can replace {@code running} while the node keeps running. */
    public void requireSeriesOf(EngineKind running) {
        if (!isCompatibleWith(running)) {
            throw new EngineException("the installed engine is " + describe() + " (expected: " + running.series()
                    + "). Another series needs a restart of the node; see the upgrade guide");
        }
    }
}
