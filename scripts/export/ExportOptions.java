package scripts.export;

import change.PlanOptions;

import command.Context;

import data.EtcdPrograms.EtcdOptions;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import store.BackupStores;

import java.util.Optional;

/** The options of inspect-snapshot that say where backups are read and written. */
public final class ExportOptions {
    @Option(
            names = "--export",
            paramLabel = "WHERE",
            description =
                    "export the newest data as an etcd-manager backup, with every Secret: to a"
                            + " directory, which is written at once, or with --yes to the cluster's backup store (s3://...)")
    String where;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description =
                    "with --export, use this subdirectory of data or data-trashcan if the volumes"
                            + " contain data from several clusters")
    String token;

    @Option(
            names = "--accept-foreign-store",
            description =
                    "allow the export, which contains every Secret, to go to a bucket that the"
                            + " cluster spec does not name")
    boolean mayBeForeign;

    @Mixin PlanOptions plan;

    @Mixin BackupStores stores;

    @Mixin EtcdOptions etcds;

    public boolean isExporting() {
        return where != null;
    }

    /** Whether AWS is asked, also where the images lie in files. */
    public boolean isToS3() {
        return isExporting() && where.startsWith("s3://");
    }

    /**
     * @param readsLogs whether a log is read also without --export
     */
    public void checkUsage(Context ops, boolean readsLogs) {
        Optional<String> why = etcds.wrongUsage();
        if (why.isPresent()) {
            throw ops.wrongUsage(why.get());
        }
        if (!isExporting()) {
            boolean isAlone =
                    token != null
                            || etcds.isGiven() && !readsLogs
                            || mayBeForeign
                            || plan.isYes()
                            || plan.isNamed();
            if (isAlone) {
                throw ops.wrongUsage(
                        "these options require --export, which sets where to write the backup");
            }
        } else if (where.isBlank()) {
            throw ops.wrongUsage("--export requires a directory or s3://BUCKET");
        } else if (!isToS3() && (plan.isYes() || plan.isNamed())) {
            throw ops.wrongUsage(
                    "--yes and --plan apply only to --export s3://..., which writes to AWS");
        }
    }
}
