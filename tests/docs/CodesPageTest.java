package docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import support.Checkout;

import tags.ProblemCode;
import tags.Reason;
import tags.ReportCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Generates docs/codes.md from the enums. {@code CODES=write} in the environment updates it. */
class CodesPageTest {
    private static final String REASONS =
            """
            # Codes

            <!-- Generated from lib/tags: run CodesPageTest with CODES=write. -->

            The commands and their [report](report.md) use these codes. Any other code in
            `problems` is an AWS error or a network failure. The first two sections have the
            codes that can fail a check or refuse a change. [The last](#warnings-and-notes) has
            those that are never errors. Read them anyway: some name data that you would lose, and
            `recover` then asks for your confirmation.

            A *snapshot set* is one snapshot of every etcd volume, taken together. *Discovery tags*
            are the tags by which nodes find a volume. A volume is *retired* if those are stashed
            under other keys. The *WAL* is etcd's write-ahead log. A *surviving* volume
            or member is one that is intact after quorum was lost. The *backup store* is the folder
            in kops' state store that has etcd-manager's backups and control files.
            A *recovery point* is a snapshot set or an S3 backup. A *restore test* (`--start`)
            starts a private etcd from one. The *evidence folder* is `~/incident-DATE`.

            ## Reasons

            A reason says why a member has no usable volume, or warns about a usable one. KEY stands
            for the tag key in `CODE:KEY`.
            """;

    private static final String FAILURES = "\n## Failures and refusals\n";

    /** The problems that are never errors. */
    private static final List<ProblemCode> ADVISORY =
            Stream.of(
                            """
                            EVEN_MEMBERS EVIDENCE IN_USE_UNTIL_RESTART STRAY_SNAPSHOT REGION_CONFLICT
                            ORDER_REVERSED SET_KEPT NOT_KEPT GONE_FOR_GOOD BACKUP_FIRST BACKUP_STORE
                            NEWEST_WAY_BACK STORE_NOT_SET IN_RECYCLE_BIN NODES TERRAFORM
                            ENCRYPTION_DIFFERS VOLUME_SETTINGS_DIFFER LABELS_LEFT_OUT LABELS_INHERITED
                            CLEANUP_MARK LEADER REVISION EXPECTED_TIME LAZY_LOAD OVERRIDDEN
                            RESTORE_REPLACES_DATA BACKUP_NEWER GO_BACK_CANCELLED RECORD_DAMAGED
                            NODE_UNREGISTERED ALREADY_RESTORED QUOTA_NEAR DISK_NEAR_FULL
                            CERTIFICATE_EXPIRING
                            """
                                    .split("\\s+"))
                    .map(ProblemCode::valueOf)
                    .toList();

    /** NO_KOPS_UPDATE is added by {@code output.EtcdReport}, and is in neither enum. */
    private static final String WARNINGS =
            """

            ## Warnings and notes

            ### NO_KOPS_UPDATE

            kops and Terraform can create empty volumes, which nodes mount in place of the missing
            ones.

            Do not run `kops update`, `kops reconcile` or `terraform apply` until the cluster is
            healthy.
            """;

    private static final String OPTION =
            "--[a-z][a-z-]*(?:[ =](?:s3://)?(?:[A-Z][A-Z_]*|\\d+|events)\\b)?";
    private static final String PROGRAM =
            String.join(
                    "|",
                    "aws (?:ec2|kms|rbin|s3) [a-z-]+",
                    "(?:\\. runbooks/commands\\.sh; |sh runbooks/commands\\.sh )\\w+",
                    "kops (?:update(?: cluster)?|reconcile|get cluster -o yaml)",
                    "terraform (?:apply|state rm)",
                    "kubectl get namespaces|apt-get install etcd-server|etcd-manager-ctl",
                    "(?:restore-volume|fix-tags|inspect-snapshot|verify-quorum-volumes)",
                    "(?:snapshot-all|prune-snapshots|verify-snapshots|recover(?= --))",
                    "aws s3api restore-object");
    private static final String ARGUMENT =
            " (?:"
                    + OPTION
                    + "|[A-Z]{2,}|list-backups|configure-cluster)|; (?:wait_until \\d+ )?same_data|/control/";

    /** Commands, options, IAM actions and tag formats, which the page shows as code. */
    private static final Pattern CODE =
            Pattern.compile(
                    "(?:%s|%s)(?:%s)*|\\b(?:ec2|ebs|kms|s3):[A-Z]\\w+|<member>[^;]*"
                            .formatted(PROGRAM, OPTION, ARGUMENT));

    private static final Pattern LOWER_CASE_NAME =
            Pattern.compile("(?:etcd|kops|control/|recover|game-day).*");

    @Test
    void the_page_matches_the_enums() throws IOException {
        Path page = Checkout.root().resolve("docs/codes.md");
        if ("write".equals(System.getenv("CODES"))) {
            Files.writeString(page, render());
        }
        assertEquals(render(), Files.readString(page), "Run this test with CODES=write.");
    }

    private static String render() {
        StringBuilder page = new StringBuilder(REASONS);
        List<String> problems = Arrays.stream(ProblemCode.values()).map(Enum::name).toList();
        for (Reason.Code reason : Reason.Code.values()) {
            page.append("\n### " + reason + "\n").append(describe(reason));
            if (problems.contains(reason.name())) {
                page.append("\nAs a problem:\n")
                        .append(describe(ProblemCode.valueOf(reason.name())));
            }
        }
        page.append(FAILURES);
        List<String> reasons = Arrays.stream(Reason.Code.values()).map(Enum::name).toList();
        for (ProblemCode problem : ProblemCode.values()) {
            if (!reasons.contains(problem.name()) && !ADVISORY.contains(problem)) {
                page.append("\n### " + problem + "\n").append(describe(problem));
            }
        }
        page.append(WARNINGS);
        ADVISORY.forEach(problem -> page.append("\n### " + problem + "\n" + describe(problem)));
        return page.toString();
    }

    private static String describe(ReportCode code) {
        return paragraph(code.sentence().replace("%s", "KEY")) + paragraph(code.remedy());
    }

    private static String paragraph(String text) {
        if (text.isEmpty()) {
            return "";
        }
        String marked =
                CODE.matcher(text)
                        .replaceAll("`$0`")
                        .replaceAll("runbooks/[\\w.-]+\\.md", "[$0](../$0)");
        if (!LOWER_CASE_NAME.matcher(marked).matches()) {
            marked = Character.toUpperCase(marked.charAt(0)) + marked.substring(1);
        }
        return "\n" + marked + ".\n";
    }
}
