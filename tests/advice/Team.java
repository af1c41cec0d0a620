package advice;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import nodes.Names;

import practice.World;
import practice.Worlds;

import runbooks.ScheduleUpgrade;

import support.Checkout;
import support.Harness;

import year.Deployment;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;

/** How a team has set up its cluster and its schedule. */
enum Team {
    /** It has only the snapshot sets and backups, and full access. */
    BARE(Names.SAMPLE, "arn:aws:kms:eu-central-1:123456789012:alias/aws/ebs"),

    /** It has done all that the manual advises. */
    ADVISED(
            new Names(
                    "production-payments.eu-central-1.kops.platform.mycompany.tld",
                    "mycompany-platform-production-payments-kops-state-1234567890"),
            Worlds.kmsKey(Worlds.REGION));

    static final String BACKUP_REGION = "eu-west-1";

    /** The advised team's stack, with --keep-daily 10, --keep-monthly 9 and copies. */
    private static final Path RELEASED =
            Checkout.root().resolve("tests/released/schedules/8625c4a7-long-names-stack.json");

    private static final FutureTask<String> UPGRADED =
            new FutureTask<>(() -> ScheduleUpgrade.template(RELEASED));

    final Names names;
    private final String key;

    Team(Names names, String key) {
        this.names = names;
        this.key = key;
    }

    Map<String, String> variables() {
        return Map.of(
                "AWS_REGION", Worlds.REGION,
                "KOPS_CLUSTER_NAME", names.cluster(),
                "KOPS_STATE_STORE", names.stateStore());
    }

    /** The healthy cluster, without snapshots. */
    World world() {
        return names.in(Worlds.named("three-masters")).withVolumes(v -> v.encryptedWith(key));
    }

    /** What the last release deployed for the advised team. */
    static Deployment releasedStack() {
        return ADVISED.deployed(assertDoesNotThrow(() -> Files.readString(RELEASED)));
    }

    /** The advised team has upgraded its stack as the runbook says. */
    Deployment stack() {
        if (this == BARE) {
            return deployed(Harness.scheduled(variables(), "--template").out());
        }
        UPGRADED.run();
        return deployed(assertDoesNotThrow(() -> UPGRADED.get()));
    }

    private Deployment deployed(String template) {
        return new Deployment(template, Worlds.REGION, names.cluster());
    }
}
