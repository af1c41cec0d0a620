package advice;

import com.fasterxml.jackson.databind.JsonNode;

import nodes.Names;

import practice.World;
import practice.Worlds;

import support.Harness;

import year.Deployment;

import java.util.Map;

/** How a team has set up its cluster and its schedule. */
enum Team {
    /** It has only the snapshot sets and backups, and full access. */
    BARE(Names.SAMPLE, "arn:aws:kms:eu-central-1:123456789012:alias/aws/ebs", ""),

    /** It has done all that the manual advises. */
    ADVISED(
            new Names(
                    "production-payments.eu-central-1.kops.platform.mycompany.tld",
                    "mycompany-platform-production-payments-kops-state-1234567890"),
            Worlds.kmsKey(Worlds.REGION),
            " --to-region eu-west-1 --kms-key " + Worlds.kmsKey("eu-west-1"));

    static final String BACKUP_REGION = "eu-west-1";
    private static final String RETENTION = "--keep-daily 10 --keep-monthly 9";

    final Names names;
    private final String key;
    private final String copyOptions;

    Team(Names names, String key, String copyOptions) {
        this.names = names;
        this.key = key;
        this.copyOptions = copyOptions;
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

    /** The only source of the schedule's jobs and their roles. */
    JsonNode template() {
        String options = "--template " + RETENTION + copyOptions;
        return Harness.scheduled(variables(), options.split(" ")).json();
    }

    Deployment stack() {
        String template = template().toString().replace("${Cluster}", names.cluster());
        return new Deployment(template, Worlds.REGION);
    }
}
