package io.shareddb.engine.mongodb.settings;

import io.shareddb.engine.mongodb.process.DataOptions;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Classifies the server parameters by their names. Stateless.
 *
 * @see <a href="https://www.mongodb.com/docs/manual/reference/parameters/">Server parameters</a>
 */
public final class ParameterRules {
    /** The refusal of any text that is not known to be harmless, which also covers the parameters of later versions. */
    static final String UNKNOWN_TEXT = "its value could name a file or a host; use ENGINE_OPTIONS";

    private record Refusal(Predicate<String> names, String reason) {}

    private static final List<Refusal> REFUSALS = List.of(
            new Refusal(
                    DataOptions::definesData,
                    "the data depends on it, so restores need it too; use ENGINE_OPTIONS on every node"),
            new Refusal(
                    anyOf(
                            "enableElectionHandoff maxSyncSourceLagSecs replElection.* priorityTakeover.* heartBeat.*",
                            "writePeriodicNoops periodicNoopIntervalSecs enableOverrideClusterChainingSetting",
                            "oplog(Fetcher|Application|Network|InitialFind|RetriedFind|BatchDelay).* .*SyncSource",
                            "syncSourceResolver.* initialSync(Method|OplogBuffer|SourceReadPreference|WaitFor.*)",
                            "rollbackTimeLimitSecs createRollbackDataFiles forceRollback.* fassertOn.* .*PriorityPort",
                            "max(Number|Size)Of(Batched|Transaction)Operations.* storeFindAndModifyImages.*",
                            "TransactionRecordMinimumLifetimeMinutes disableLogicalSessionCacheRefresh",
                            "KeysRotationIntervalSec maxAcceptableLogicalClockDriftSecs connectTimeoutMs connPool.*",
                            "enableDefaultWriteConcern.* allowMultipleArbiters disableSplitHorizon.*",
                            "featureCompatibilityVersion defaultStartupFCV .*FCVGate disableTransitionFrom.*",
                            "internalValidateFeatures.* .*[sS]hutdownTimeoutMillis.* rewriteStateChangeErrors",
                            ".*StreamingHello.*"),
                    "replication and failover depend on it"),
            new Refusal(
                    anyOf(
                            "recover.* startupRecovery.* takeUnstableCheckpoint.* skip.* wiredTigerSkip.* syncdelay",
                            "allowUnsafe.* allowDirectSystemBuckets.* allowDocumentsGreater.* validate.*",
                            ".*Test(ing|Commands|Validation).* testing.* unsupported.* .*StressConfig .*DebugMode",
                            ".*ErrorsAreCommandFatal watchdogPeriodSeconds multitenancy.* enableComputeMode",
                            ".*SessionMax"),
                    "it can damage the data or stop the engine; use ENGINE_OPTIONS"),
            new Refusal(
                    anyOf(
                            "enableLocalhostAuthBypass authenticationMechanisms authSchema.* startupAuthSchema.*",
                            "cluster(Auth|Ip).* clientSourceAuth.* enforceUserClusterSeparation .*X509.* sasl.*",
                            "(tls|ssl|ocsp|openssl|ldap|oidc|aws|audit|proxy).* loadBalancerPort .*SecureAllocator.*",
                            "maxIncomingConnections.* ingress(Connection|Request).* .*[pP]reAuth.*"),
                    "it controls the access of the operators and the other engines"),
            new Refusal(
                    anyOf(
                            ".*(Path|File|Dir|Directory|Host|HostAndPort|Url|Endpoint|Umask)",
                            "enableExternalScripting disableJavaScriptJIT redactEncryptedFields"),
                    "it gives access to the machine's files or network; use ENGINE_OPTIONS"),
            new Refusal(
                    anyOf(".*Engine(Runtime)?Config"),
                    "it can name files and turn the journal off; set wiredTigerCacheSizeGB, or use ENGINE_OPTIONS"));

    private static final Predicate<String> HARMLESS_TEXTS = anyOf(
            "logComponentVerbosity mirrorReads planCacheSize internalQuery.* internalJoin.* automaticCE.*",
            ".*ConcurrencyAdjustmentAlgorithm samplingConfidenceInterval");

    /** Each of these has one default on all machines and supported versions, and in all roles. */
    private static final Predicate<String> RESULTS = anyOf(
            "notablescan allowDiskUseByDefault ttlMonitorEnabled javascriptProtection",
            "maxBSONDepth indexMaxNumGeneratedKeysPerDocument internalPipelineLengthLimit",
            "authenticationMechanisms enableAccessToUserRoles enableTestCommands mrEnableSingleReduceOptimization",
            "internalQuery(IgnoreUnknownJSONSchemaKeywords|AppendIdToSetWindowFieldsSort|TdigestDelta)");

    private static final Predicate<String> RESOURCES = anyOf(
            ".*(Memory|Cache(Size|Max)|Thread|Concurren|PoolSize|HeapLimit|SizeMB|MBperSec|DiskSpace).*",
            "tcmalloc.* (spillW|w)iredTiger.* maxSessions maxNumActiveUserIndexBuilds");

    private ParameterRules() {}

    private static Predicate<String> anyOf(String... patterns) {
        return Pattern.compile(String.join(" ", patterns).replace(' ', '|')).asMatchPredicate();
    }

    /** Returns the reason why the cluster stores no value for a parameter, as far as its name tells. */
    public static Optional<String> refusal(String name) {
        return REFUSALS.stream()
                .filter(refusal -> refusal.names().test(name))
                .map(Refusal::reason)
                .findFirst();
    }

    /** Returns whether a parameter may have a value that is neither a number nor a boolean. */
    static boolean admitsText(String name) {
        return HARMLESS_TEXTS.test(name);
    }

    /** Returns whether a running engine hangs when a command restores the parameter's default of -1. */
    static boolean hangsAtRuntime(String name) {
        return name.startsWith("executionControlConcurrent") && name.contains("LowPriority");
    }

    static Effect effect(String name) {
        if (RESULTS.test(name)) {
            return Effect.RESULTS;
        }
        return RESOURCES.test(name) ? Effect.RESOURCES : Effect.OTHER;
    }
}
