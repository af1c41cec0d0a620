package store;

import aws.AwsFailure;
import aws.Connection;

import cluster.IgnoredValues;

import report.Problem;
import report.Problem.Severity;

import software.amazon.awssdk.services.s3.model.OptionalObjectAttributes;
import software.amazon.awssdk.services.s3.model.S3Object;

import store.StoreContents.Entry;

import tags.ProblemCode;
import tags.ValueForms;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads clusters from a kops state store with one S3 client. Failed reads are returned as problems.
 *
 * <p>A cluster spec or control file above 2 MiB is not read.
 */
public final class StateStoreReader implements AutoCloseable {
    /** A cluster spec usually has tens of kilobytes. The limit protects the heap of a Lambda. */
    private static final int MAX_MIB = 2;

    private static final int MAX_BYTES = MAX_MIB * 1024 * 1024;

    private final Connection connection;
    private final String url;

    /** Created on first use, because loading the S3 SDK slows down the start. */
    private StoreReader s3;

    /**
     * @param url the state store; if it is empty, nothing is read
     */
    public StateStoreReader(Connection connection, String url) {
        this.connection = connection;
        this.url = url;
    }

    /** Reads the cluster spec, and the backup stores of these etcd clusters. */
    public StoreContents read(String cluster, Collection<String> etcds) {
        return new Reading(cluster, etcds).read();
    }

    /**
     * The kops version that last updated the cluster; empty before kops 1.19
     * (pkg/apis/kops/registry/registry.go).
     */
    String kopsVersion(StoreContents contents, Consumer<Problem> notes) {
        String file = contents.base() + "/kops-version.txt";
        try {
            String version = text(file).orElse("").strip();
            if (version.isEmpty() || ValueForms.isVersion(version)) {
                return version;
            }
            notes.accept(IgnoredValues.inFile(file, version));
        } catch (AwsFailure failure) {
            notes.accept(unread(file, failure, true));
        } catch (DamagedFile defect) {
            notes.accept(damaged(file, defect));
        }
        return "";
    }

    @Override
    public void close() {
        if (s3 != null) {
            s3.close();
        }
    }

    private StoreReader s3() {
        if (s3 == null) {
            s3 = new StoreReader(connection, StoreReader.QUICK);
        }
        return s3;
    }

    private Optional<String> text(String file) {
        return bytes(file).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    private Optional<byte[]> bytes(String file) {
        return start(file).map(StoreReader.Start::bytes);
    }

    private Optional<StoreReader.Start> start(String file) {
        StoreReader reader = s3();
        Optional<StoreReader.Start> start =
                connection.ask("reading " + file, () -> reader.start(file, MAX_BYTES + 1));
        if (start.isPresent() && start.get().bytes().length > MAX_BYTES) {
            throw new DamagedFile("is larger than the limit of " + MAX_MIB + " MiB");
        }
        return start;
    }

    private static Problem damaged(String file, DamagedFile defect) {
        return Problem.warning(
                ProblemCode.STORE_UNREAD,
                file,
                "The file " + file + " " + defect.getMessage() + ", so its contents are unknown.",
                "Check the file. If the bucket is versioned, restore its last intact version.");
    }

    /** No permission would help. */
    private static Problem unlocated(String etcd, String why) {
        String hint = "to check only EC2, omit --state-store and unset KOPS_STATE_STORE";
        return Problem.note(ProblemCode.STORE_UNREAD, etcd, why, hint);
    }

    private static Problem unread(String resource, String why) {
        return Problem.note(
                ProblemCode.STORE_UNREAD, resource, why, ProblemCode.STORE_UNREAD.remedy());
    }

    /**
     * @param isInPolicy whether --iam-policy covers the location. It makes no calls, so it cannot
     *     know one that only the spec names
     */
    private static Problem unread(String location, AwsFailure failure, boolean isInPolicy) {
        String hint = ProblemCode.STORE_UNREAD.remedy();
        if (failure.kind() == AwsFailure.Kind.DENIED && !isInPolicy) {
            hint =
                    "--iam-policy does not cover "
                            + location
                            + ", which the cluster spec names. Allow s3:ListBucket and"
                            + " s3:GetObject there, and kms:Decrypt if the bucket is encrypted.";
        }
        // A denial may come from a deployed policy, and other failures pass.
        boolean isMissing = failure.code().equals("NoSuchBucket");
        return new Problem(
                ProblemCode.STORE_UNREAD.word(),
                isMissing ? Severity.WARNING : Severity.NOTE,
                location,
                failure.getMessage(),
                failure.advice(hint));
    }

    /** One read of one cluster. */
    private final class Reading {
        private final String cluster;
        private final Collection<String> etcds;
        private final String folder;
        private final List<Problem> damage = new ArrayList<>();
        private String base;
        private boolean isSpecDamaged;

        Reading(String cluster, Collection<String> etcds) {
            this.cluster = cluster;
            this.etcds = etcds;
            this.folder = BackupStores.folder(url, cluster);
            this.base = folder;
        }

        StoreContents read() {
            if (url.isEmpty()) {
                return nothing(Optional.empty());
            }
            if (!url.matches(BackupStores.BUCKET)) {
                String why = "the value is not a valid state store (example: s3://my-kops-state)";
                return nothing(Optional.of(unread(BackupStores.VARIABLE, why)));
            }
            try {
                return withBackupStores(completedSpec(folder).or(this::specFromConfig));
            } catch (AwsFailure failure) {
                boolean isDefault = base.equals(folder);
                return nothing(Optional.of(unread(isDefault ? url : base, failure, isDefault)));
            }
        }

        private StoreContents nothing(Optional<Problem> failure) {
            List<Entry> entries =
                    etcds.stream().map(etcd -> new Entry(etcd, Optional.empty(), failure)).toList();
            return new StoreContents(url, cluster, base, ClusterSpec.EMPTY, entries, damage, false);
        }

        /**
         * Only files that kops writes show that the store contains the cluster: the cluster spec,
         * or control/etcd-cluster-spec (kops v1.36.2, etcdmanager/model.go). An operator may have
         * put other files into the wrong bucket.
         */
        private StoreContents withBackupStores(Optional<ClusterSpec> found) {
            ClusterSpec spec = found.orElse(ClusterSpec.EMPTY);
            base = spec.configBase().orElse(base);
            List<Entry> entries = new ArrayList<>();
            boolean hasCluster = found.isPresent();
            for (String etcd : etcds) {
                Entry entry = backupStore(etcd, spec.backupStore(etcd, base));
                hasCluster |= entry.store().filter(store -> store.members() > 0).isPresent();
                entries.add(entry);
            }
            return new StoreContents(url, cluster, base, spec, entries, damage, !hasCluster);
        }

        /**
         * The spec that the nodes run with. kops 1.22 renamed it
         * (pkg/apis/kops/registry/registry.go).
         */
        private Optional<ClusterSpec> completedSpec(String location) {
            return spec(location + "/cluster-completed.spec")
                    .or(() -> spec(location + "/cluster.spec"));
        }

        /**
         * The spec that operators edit may name another configBase, where kops then writes the
         * completed spec.
         */
        private Optional<ClusterSpec> specFromConfig() {
            Optional<ClusterSpec> edited = spec(folder + "/config");
            base =
                    edited.flatMap(ClusterSpec::configBase)
                            .filter(named -> named.matches(BackupStores.BUCKET))
                            .orElse(folder);
            return base.equals(folder) ? edited : completedSpec(base).or(() -> edited);
        }

        /**
         * A damaged spec counts as found, because the other spec files may list different members.
         */
        private Optional<ClusterSpec> spec(String file) {
            try {
                Optional<ClusterSpec> spec = bytes(file).map(ClusterSpec::parse);
                for (String name : spec.map(ClusterSpec::ignored).orElse(List.of())) {
                    damage.add(IgnoredValues.inFile(file, name));
                }
                return spec;
            } catch (DamagedFile defect) {
                damage.add(damaged(file, defect));
                isSpecDamaged = true;
                return Optional.of(ClusterSpec.EMPTY);
            }
        }

        private Entry backupStore(String etcd, String location) {
            if (!location.matches(BackupStores.BUCKET)) {
                return failed(etcd, unlocated(etcd, "its backup store is not in S3"));
            }
            try {
                Map<String, S3Object> listing =
                        connection.ask(
                                "reading " + location,
                                () ->
                                        s3().objects(
                                                        location,
                                                        OptionalObjectAttributes.RESTORE_STATUS));
                if (isSpecDamaged && listing.isEmpty()) {
                    String why = "its backup store is unknown, because the cluster spec is damaged";
                    return failed(etcd, unlocated(etcd, why));
                }
                BackupStore store =
                        BackupStore.ofFiles(
                                etcd,
                                location,
                                listing,
                                name -> controlFile(location + "/" + name),
                                name -> markerFile(location + "/" + name));
                return new Entry(etcd, Optional.of(store), Optional.empty());
            } catch (AwsFailure failure) {
                return failed(etcd, unread(location, failure, isInPolicy(location)));
            }
        }

        private boolean isInPolicy(String location) {
            return location.startsWith(folder + "/backups/etcd/");
        }

        /** The listing shows that the file exists, so the other checks need not wait for it. */
        private MarkerFile markerFile(String file) {
            try {
                return start(file).map(MarkerFile::of).orElse(MarkerFile.UNDATED);
            } catch (AwsFailure failure) {
                damage.add(unread(file, failure, isInPolicy(file)));
            } catch (DamagedFile defect) {
                damage.add(damaged(file, defect));
            }
            return MarkerFile.UNDATED;
        }

        private Entry failed(String etcd, Problem failure) {
            return new Entry(etcd, Optional.empty(), Optional.of(failure));
        }

        /**
         * One damaged file must not switch off the safety checks on the rest of the backup store.
         */
        private ControlFile controlFile(String file) {
            try {
                ControlFile read = text(file).map(ControlFile::parse).orElse(ControlFile.EMPTY);
                read.ignoredVersion()
                        .ifPresent(version -> damage.add(IgnoredValues.inFile(file, version)));
                return read;
            } catch (DamagedFile defect) {
                damage.add(damaged(file, defect));
                return ControlFile.EMPTY;
            }
        }
    }
}
