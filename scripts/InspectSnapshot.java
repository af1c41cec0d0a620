///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Check that the data in snapshots can restore etcd quorum, or export a backup.
//JAVA 17+
//RUNTIME_OPTIONS -Xmx512m
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/change/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/data/package-info.java
//SOURCES ../lib/etcd/package-info.java
//SOURCES ../lib/html/package-info.java
//SOURCES ../lib/image/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/restoretest/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES export/package-info.java
//SOURCES inspect/package-info.java

package scripts;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import data.EtcdPrograms.MissingEtcd;
import image.Image;
import image.ImageFile;
import scripts.export.BackupPlace;
import scripts.export.NamedBackups;
import scripts.inspect.ImageForm;
import command.ClusterOptions;
import command.TextForm;
import com.fasterxml.jackson.databind.node.ObjectNode;
import image.SnapshotReader;
import image.Member.Health;
import image.MemberReader;
import etcd.PrivateFolder;
import command.Context;
import command.ReportingCommand;
import scripts.export.CopyList;
import scripts.export.ExportOptions;
import scripts.export.Exporter;
import scripts.export.Unserved;
import aws.AwsFailure;
import cluster.CommandWords;
import cluster.Plural;
import cluster.Snapshot;
import image.Inspected;
import image.InspectionReport;
import image.Judged;
import html.JudgementPage;
import scripts.inspect.Logs;
import report.Tone;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import cluster.Problem;
import cluster.ProblemCode;
import restoretest.StartOptions;
import html.Block;
import html.RowsBlock;
import report.Foreseen;
import report.Outcome;
import report.Report;
import command.ReportingCommand.PageOptions;
import cluster.SnapshotRecord;
import sets.SnapshotSet;
import sets.SnapshotSets;
import store.BackupFiles;
import store.BackupStore;

/** Reads what a member of etcd would start with from each snapshot, and judges what the members can do together. */
@Command(name = "inspect-snapshot",
        description = {
            "Check that the data in snapshots can restore etcd quorum, or export a backup.",
            "etcd values are never shown. Key names are shown only with --names or --not-in."},
        exitCodeList = {
            "0:all members can start, in any order, or the backup is intact; with --start, etcd served the data of every snapshot; with --export, a backup was "
                    + "written or planned",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:the snapshots cannot restore quorum, the backup is damaged, or the single snapshot given has no member that can start",
            "21:a quorum can start, but only in a specific order or without some members; with --export, the backup is missing entries",
            "22:the snapshots could not be read: AWS unreachable, access denied, throttled, or unknown format",
            "130:interrupted"},
        footer = {
            "  ./jbang inspect-snapshot --cluster k8s.mycompany.tld --set night-1",
            "  ./jbang inspect-snapshot --cluster k8s.mycompany.tld --set night-1 --etcd main --export backups"})
public final class InspectSnapshot extends ReportingCommand {
    private static final List<Outcome> FROM_BEST =
            List.of(Outcome.HEALTHY, Outcome.DEGRADED, Outcome.AT_RISK, Outcome.UNKNOWN, Outcome.LOST);

    @Mixin
    private ExportOptions exportOptions;

    @Parameters(paramLabel = "SNAP", arity = "0..*", converter = TextForm.SnapshotId.class,
            description = "snapshot IDs of the members of an etcd cluster")
    private List<String> snapshots = new ArrayList<>();

    @Option(names = "--set", paramLabel = "ID", converter = TextForm.SetOrBackupName.class,
            description = "inspect this snapshot set or S3 backup, as list-snapshots names it")
    private String set;

    @Option(names = "--file", paramLabel = "IMAGE", arity = "1..*",
            description = "inspect volume images, block devices or etcd.backup.gz files, without calling AWS")
    private List<Path> files = new ArrayList<>();

    @Option(names = "--deep",
            description = "read the entire WAL and every database page, not only what a quick check needs; implied by --file")
    private boolean deep;

    @Option(names = "--budget", paramLabel = "BLOCKS", converter = TextForm.Amount.class, defaultValue = "999999999",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "fetch at most this many blocks of 512 KiB from each snapshot (default: no limit)")
    private int budget;

    @Option(names = "--names",
            description = "list the Kubernetes objects (kind, namespace, name) that each copy is missing compared with the newest; reads "
                    + "all keys but no values")
    private boolean hasNames;

    @Option(names = "--not-in", paramLabel = "SET", converter = TextForm.SetOrBackupName.class,
            description = "list the Kubernetes objects (kind, namespace, name) that are in this data but not in the snapshot set or "
                    + "S3 backup SET; shows what was deleted, or what a restore lost")
    private String notIn;

    @Mixin
    private PageOptions page;

    @Mixin
    private StartOptions start;

    @Mixin
    private ClusterOptions.AnyCluster cluster;

    private final NamedBackups namedBackups = new NamedBackups();
    private Context ops;
    private Exporter exporter;
    private List<Judged> judged = List.of();
    private CopyList ranking = new CopyList(List.of());
    private Optional<Unserved> unserved = Optional.empty();
    private String taggedCluster = "CLUSTER";

    @Override
    protected void warmUp(String[] args) {
        if (!List.of(args).contains("--file")) {
            super.warmUp(args);
        }
    }

    @Override
    protected void checkUsage(Context ops) {
        if (Stream.of(!snapshots.isEmpty(), set != null, !files.isEmpty()).filter(given -> given).count() != 1) {
            throw ops.wrongUsage("specify exactly one of: snapshot IDs, --set or --file");
        }
        if (set != null || notIn != null) {
            ops.namedCluster();
        }
        if (notIn != null && !files.isEmpty()) {
            throw ops.wrongUsage("--not-in compares snapshots and cannot be used with --file");
        }
        exportOptions.checkUsage(ops, hasNames || notIn != null || start.isAsked());
        if ((exportOptions.isExporting() || start.isAsked()) && ops.invocation().given().containsKey("--budget")) {
            throw ops.wrongUsage("--budget cannot be used with --export or --start, which read entire files");
        }
        if (exportOptions.isExporting() && start.isAsked()) {
            throw ops.wrongUsage("--start and --export cannot be used together; run them separately");
        }
        if (!files.isEmpty() && !ops.scope().etcds().isEmpty()) {
            throw ops.wrongUsage("--etcd cannot be used with --file, which reads every image given");
        }
        files.stream().filter(file -> !Files.isReadable(file) || Files.isDirectory(file)).findFirst().ifPresent(file -> {
            throw ops.wrongUsage("--file " + file + ": not a readable file");
        });
        files.stream().filter(file -> file.endsWith(BackupFiles.META)).findFirst().ifPresent(file -> {
            throw ops.wrongUsage("--file " + file + " only describes a backup. Its data is in " + file.resolveSibling(BackupFiles.DATA));
        });
    }

    @Override
    protected Outcome run(Context context) {
        ops = context;
        exporter = new Exporter(ops, exportOptions, this::open, this::exportedCluster);
        List<Inspected> inspected = volumes();
        judged = Judged.of(inspected);
        InspectionReport.problems(judged).forEach(ops.report()::add);
        ops.report().count("snapshots", inspected.size());
        ops.report().count("blocks_read", inspected.stream().mapToInt(Inspected::blocks).sum());
        List<Inspected> named = new ArrayList<>(inspected);
        onThisMachine(() -> named.addAll(namedBackups.check(backupPlaces(), start.isAsked(), inspected, exporter.copier())));
        if (exportOptions.isExporting() && !namedBackups.problems().isEmpty()) {
            throw ops.refuse(namedBackups.problems(), ops.commands().of("list-snapshots", "--cluster", exportedCluster()));
        }
        namedBackups.problems().forEach(ops.report()::add);
        List<Inspected> stored = new ArrayList<>();
        if (inspected.isEmpty() && exportOptions.isToS3()) {
            exporter.storesOf(named);
        } else if (!inspected.isEmpty() && (files.isEmpty() || exportOptions.isToS3())) {
            stored.addAll(exporter.backups(inspected));
        }
        List<Inspected> copies = Stream.concat(named.stream(), stored.stream()).toList();
        ranking = new CopyList(copies);
        if (hasNames) {
            onThisMachine(() -> ranking.readNames(exporter.copier()));
        }
        if (notIn != null) {
            compare(named, stored);
        }
        if (exportOptions.isExporting()) {
            return exporter.export(ranking);
        }
        if (start.isAsked()) {
            judged.forEach(etcd -> start.prove(new StartOptions.Asked(ops.report().cluster(), set, etcd, before(etcd)), exporter.here(), ops.report()));
        }
        Stream<Outcome> ofVolumes = start.isAsked() ? Stream.of(start.outcome()) : judged.stream().map(this::outcome);
        return Stream.concat(ofVolumes, namedBackups.outcome().stream()).max(Comparator.comparing(FROM_BEST::indexOf))
                .orElse(Outcome.UNKNOWN);
    }

    private static boolean isBackup(String name) {
        return name != null && BackupStore.time(name).isPresent();
    }

    private static boolean isBackup(Path file) {
        try {
            return ImageForm.of(file) == ImageForm.BACKUP;
        } catch (IOException cannot) {
            throw unreadable(file, cannot.getMessage(), "ls -lL " + CommandWords.quoted(file.toString()));
        }
    }

    private List<Inspected> volumes() {
        if (isBackup(set)) {
            return List.of();
        }
        return files.isEmpty() ? ofAws() : files.stream().filter(file -> !isBackup(file)).map(this::read).toList();
    }

    private List<BackupPlace> backupPlaces() throws IOException {
        List<BackupPlace> places = new ArrayList<>(isBackup(set) ? exporter.findBackup(set) : List.of());
        for (Path file : files) {
            if (isBackup(file)) {
                places.add(BackupPlace.of(file));
            }
        }
        return places;
    }

    /** The set before this one. What it lacks would be lost by a restore from it. */
    private Optional<StartOptions.Asked> before(Judged etcd) {
        if (set == null) {
            return Optional.empty();
        }
        String of = ops.report().cluster();
        List<SnapshotSet> sets = SnapshotSets.of(of, ops.session().queries().snapshotsOfCluster(of)).stream()
                .filter(s -> s.etcd().equals(etcd.etcd()) && s.newestStartAt().isPresent())
                .sorted(Comparator.comparing(s -> s.newestStartAt().orElseThrow())).toList();
        SnapshotSet before = null;
        for (SnapshotSet each : sets) {
            if (each.set().equals(set)) {
                break;
            }
            before = each;
        }
        try {
            return Optional.ofNullable(before).map(s -> new StartOptions.Asked(of, s.set(), Judged.of(s.etcd(), SnapshotReader.read(
                    ops.session().connection(), s.parts().stream().map(SnapshotSet.Part::snapshot).toList(), false, Integer.MAX_VALUE,
                    ops.console()))));
        } catch (AwsFailure unread) {
            if (unread.kind() != AwsFailure.Kind.DENIED) { // a role may be limited to the set that was named
                throw unread;
            }
            ops.report().add(Problem.warning(ProblemCode.DATA_UNREAD, before.set(),
                    "the previous snapshot set was not compared: " + unread.getMessage(), "use the policy that --iam-policy prints"));
            return Optional.empty();
        }
    }

    private void compare(List<Inspected> named, List<Inspected> stored) {
        List<Inspected> others = new ArrayList<>();
        String name = notIn;
        if (isBackup(notIn)) {
            NamedBackups other = new NamedBackups();
            onThisMachine(() -> others.addAll(other.check(exporter.findBackup(notIn), false, List.of(), exporter.copier())));
            if (!other.problems().isEmpty()) {
                throw ops.refuse(other.problems(), ops.commands().of("list-snapshots", "--cluster", exportedCluster()));
            }
        } else {
            List<Snapshot> ofSet = ofSet(notIn);
            name = nameOf(ofSet);
            others.addAll(SnapshotReader.read(ops.session().connection(), ofSet, deep, budget, ops.console()));
        }
        Unserved found = new Unserved(name);
        onThisMachine(() -> found.compare(named, stored, others, exporter.copier()));
        found.reversedOrder().ifPresent(ops.report()::add);
        unserved = Optional.of(found);
    }

    private interface Copying {
        void run() throws IOException;
    }

    private void onThisMachine(Copying copying) {
        try {
            copying.run();
        } catch (MissingEtcd missing) {
            throw new Foreseen(Outcome.UNKNOWN, ProblemCode.NO_ETCD, "starting the backup: " + missing.getMessage(), missing.remedy());
        } catch (IOException cannot) {
            throw new Foreseen(Outcome.UNKNOWN, ProblemCode.EXPORT_FAILED, "cannot copy data locally: " + cannot.getMessage(),
                    "df -h " + CommandWords.quoted(exporter.here().folder().toString()));
        }
    }

    /** Opens the image of a snapshot or of a file, of which most is going to be read. */
    private void open(Inspected of, Consumer<Image> reading) {
        if (files.isEmpty()) {
            SnapshotReader.open(ops.session().connection(), of.resource(), ops.console(), reading);
        } else {
            open(Path.of(of.resource()), reading);
        }
    }

    private String exportedCluster() {
        return cluster.cluster(ops.console().env()).orElse(taggedCluster);
    }

    private Inspected read(Path file) {
        Inspected[] read = new Inspected[1];
        open(file, image -> {
            MemberReader.Found found = MemberReader.find(image, true);
            read[0] = new Inspected(file.toString(), Optional.empty(), Optional.empty(), found.member(), found.copies(), true,
                    image.blocksRead());
        });
        ops.say("Read " + file);
        return read[0];
    }

    /** Opens the image in a file, which may be packed. */
    private void open(Path file, Consumer<Image> reading) {
        String word = CommandWords.quoted(file.toString());
        try {
            ImageForm form = ImageForm.of(file);
            if (form == ImageForm.GZIP) {
                openPacked(file, form.command(word), reading);
            } else if (form == ImageForm.VOLUME) {
                open(file, file, reading);
            } else {
                throw unreadable(file, "it is " + form.sentence(), form.command(word));
            }
        } catch (IOException | UncheckedIOException cannot) {
            throw unreadable(file, cannot.getMessage(), "ls -lL " + word);
        }
    }

    private static Foreseen unreadable(Path file, String why, String tryCommand) {
        return new Foreseen(Outcome.UNKNOWN, ProblemCode.VOLUME_UNREADABLE, "cannot read " + file + ": " + why, tryCommand);
    }

    private void openPacked(Path file, String byHand, Consumer<Image> reading) {
        try (PrivateFolder folder = PrivateFolder.in(exporter.here().folder())) {
            Path image = folder.path().resolve("image");
            ImageForm.unpack(file, image);
            open(image, file, reading);
        } catch (IOException cannot) {
            throw unreadable(file, "it is compressed, and decompression failed: " + cannot.getMessage(), byHand);
        }
    }

    /** @param named the file that the user named */
    private void open(Path file, Path named, Consumer<Image> reading) throws IOException {
        try (ImageFile source = new ImageFile(file)) {
            long missing = ImageForm.missing(file);
            if (missing > 0 && MemberReader.find(new Image(source), true).member().health() != Health.OK) {
                throw unreadable(named, "it is truncated: its file system is missing " + Plural.of(missing, "byte") + ". Copy it again",
                        "ls -lL " + CommandWords.quoted(named.toString()));
            }
            reading.accept(new Image(source));
        }
    }

    private List<Inspected> ofAws() {
        List<Snapshot> found = set == null ? asked(ops.session().queries().snapshots(snapshots)) : ofSet(set);
        Set<String> ids = found.stream().map(Snapshot::id).collect(Collectors.toSet());
        snapshots.stream().filter(id -> !ids.contains(id)).findFirst().ifPresent(this::missing);
        if (set != null) {
            set = nameOf(found);
        }
        ops.say("Account " + found.get(0).account() + ", region " + ops.session().connection().region() + ", " + Plural.of(found.size(), "snapshot"));
        ops.report().where(found.get(0).account(), ops.session().connection().region(), ops.report().cluster());
        taggedCluster = SnapshotRecord.of(found.get(0)).cluster().filter(TextForm.ClusterName::isPossible).orElse(taggedCluster);
        return SnapshotReader.read(ops.session().connection(), found, deep, budget, ops.console());
    }

    private List<Snapshot> ofSet(String named) {
        String of = ops.namedCluster();
        List<Snapshot> found = ops.session().queries().snapshotsOfSet(named, of);
        if (found.isEmpty()) {
            found = ops.session().queries().snapshotsOfSet(ops.names().set(named, of, ops.session().queries().snapshotsOfCluster(of)), of);
        }
        List<Snapshot> asked = asked(found);
        if (asked.isEmpty()) {
            missing(named);
        }
        return asked;
    }

    /** Capitals may have been typed otherwise. */
    private static String nameOf(List<Snapshot> ofSet) {
        return SnapshotRecord.of(ofSet.get(0)).set().orElseThrow();
    }

    /** Those of the etcd clusters that are meant. */
    private List<Snapshot> asked(List<Snapshot> found) {
        return found.stream()
                .filter(s -> ops.scope().etcds().isEmpty() || SnapshotRecord.of(s).etcd().filter(ops.scope().etcds()::contains).isPresent())
                .sorted(Comparator.comparing((Snapshot s) -> SnapshotRecord.of(s).member().orElse(""))
                        .thenComparing(Snapshot::id)).toList();
    }

    private void missing(String what) {
        throw ops.refuse(List.of(Problem.error(ProblemCode.NO_SNAPSHOT, what, "no such snapshot or snapshot set in this region")),
                "aws ec2 describe-snapshots --owner-ids self" + ops.commands().awsOptions());
    }

    /** One snapshot alone is asked about itself; of several it is asked whether they make a quorum. */
    private Outcome outcome(Judged etcd) {
        List<Health> health = etcd.snapshots().stream().map(i -> i.data().health()).toList();
        if (health.size() == 1 && !etcd.isMixed()) {
            return switch (health.get(0)) {
                case OK -> etcd.learners().isEmpty() ? Outcome.HEALTHY : Outcome.DEGRADED;
                case WARN -> Outcome.DEGRADED;
                case DAMAGED -> Outcome.LOST;
                case UNREADABLE -> Outcome.UNKNOWN;
            };
        }
        return switch (etcd.order().verdict()) {
            case ANY_ORDER -> health.stream().allMatch(h -> h == Health.OK) ? Outcome.HEALTHY : Outcome.DEGRADED;
            case ORDERED -> Outcome.AT_RISK;
            case SINGLE, NOT_RESTORABLE -> etcd.isOpen() ? Outcome.UNKNOWN : Outcome.LOST;
        };
    }

    @Override
    protected void fill(ObjectNode json) {
        InspectionReport.fill(json, judged);
        namedBackups.fill(json);
        ranking.fill(json);
        unserved.ifPresent(found -> found.fill(json));
        start.fill(json);
        exporter.fillExports(json);
    }

    /** --not-in asks what was lost. Whether the old snapshots could start a quorum is shown only on request. */
    @Override
    protected void table(PrintWriter out) {
        if (unserved.isEmpty()) {
            super.table(out);
            return;
        }
        out.println(unserved.get().summary());
        out.println();
        unserved.get().lines(isVerbose()).forEach(line -> ops.console().fitted(line, 2).forEach(out::println));
        if (hasNames || exportOptions.isExporting() || start.isAsked() || ops.invocation().given().containsKey("--verbose")) {
            out.println();
            super.table(out);
        } else if (ops.report().outcome().exitCode() != 0) {
            out.println();
            out.println("The exit code refers to the health of the inspected snapshots. See --verbose.");
        }
    }

    @Override
    protected void details(PrintWriter out) {
        judged.forEach(etcd -> InspectionReport.print(etcd, out));
        namedBackups.sentences().forEach(out::println);
        out.println();
        ranking.lines().forEach(out::println);
        start.lines().forEach(out::println);
        exporter.exportLines().forEach(out::println);
    }

    @Override
    protected String page(Report finished) {
        String sentence = Stream.concat(judged.stream().map(e -> e.etcd() + ": " + InspectionReport.able(e)), namedBackups.sentences().stream())
                .collect(Collectors.joining("; "));
        List<Block> blocks = new ArrayList<>(start.blocks().stream().map(RowsBlock::new).toList());
        judged.forEach(etcd -> blocks.add(logs(etcd)));
        String lost = unserved.map(found -> found.summary() + ". ").orElse("");
        return JudgementPage.of(finished, "Data in snapshots", lost + sentence + ".", blocks).html();
    }

    private static Logs logs(Judged etcd) {
        List<Logs.Bar> bars = etcd.snapshots().stream().map(i -> new Logs.Bar(i.label(), i.data().health().word(),
                i.data().health() == Health.OK ? Tone.GOOD : i.data().canStart() ? Tone.DOUBTFUL : Tone.BAD,
                i.data().snapshot(), i.data().commit(), i.data().lastIndex())).toList();
        String first = String.join(", ", etcd.order().first());
        return new Logs("WAL of " + etcd.etcd(), bars, etcd.order().shared(), (first.isEmpty() || etcd.order().atRisk() == 0 ? ""
                : "Start " + first + " first. Another order could lose up to " + Plural.of(etcd.order().atRisk(), "entry") + ". ")
                + "Reason: " + etcd.order().because() + ".");
    }

    public static void main(String[] args) {
        main(new InspectSnapshot(), args);
    }
}
