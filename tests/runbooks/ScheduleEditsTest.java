package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import runbooks.ScheduleUpgradeTest.Release;

import support.Checkout;
import support.Processes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** An upgrade of 0.7.1, of 0.8.0 or of this release, names exactly the edits that it reverts. */
@Tag("slow")
class ScheduleEditsTest {
    /** Both were recorded with the same options. */
    private static final List<Release> RELEASES = List.of(Release.V0_7_1, Release.V0_8);

    /** As kubectl records the file that it has applied, and as the API server adds fields. */
    private static final String APPLIED =
            """
            .items[] |= (tojson as $file | .metadata.annotations["kubectl.kubernetes.io/last-applied-configuration"] = $file
              | .metadata.uid = "1" | .status = {} | if .spec then .spec = {suspend: false} + .spec else . end)
            """;

    private static final String JOB =
            "def job($name): .items[] | select(.kind == \"CronJob\" and .metadata.name == \"prod-\" + $name); ";

    /** This release has nothing to which such an edit applies. */
    private static final Pattern OF_REMOVED_PART = Pattern.compile("[vV]olumes|MainLost");

    @TempDir private Path folder;

    /**
     * @param edit a shell filter from the generated to the deployed schedule
     * @param paths the ends of those that must be named, separated by spaces
     */
    private void assertNames(String paths, String file, String today, String edit)
            throws Exception {
        List<String> schedules = new ArrayList<>();
        for (Release release : RELEASES) {
            String user = "User=" + System.getProperty("user.name");
            schedules.add(release.recorded(file).replace("User=operator", user));
        }
        if (!OF_REMOVED_PART.matcher(edit).find()) {
            schedules.add(today);
        }
        Files.writeString(folder.resolve("unedited"), today);
        Files.writeString(folder.resolve("new"), today);
        String script =
                ScheduleUpgrade.script("").replace("$HOME", folder.toString())
                        + "\nNAME=prod EVIDENCE=$1 && { "
                        + edit
                        + "; } < \"$1/generated\" > \"$1/deployed\" && compare";
        List<String> expected = paths.isEmpty() ? List.of() : List.of(paths.split(" "));
        for (String generated : schedules) {
            Files.writeString(folder.resolve("generated"), generated);
            Processes.Ended ended =
                    Processes.run(Checkout.root(), "sh", "-c", script, "sh", folder.toString());
            assertEquals(expected.isEmpty() ? 0 : 20, ended.code(), ended.out() + ended.err());
            assertNotEquals(
                    ended.code() == 20, (ended.out() + ended.err()).contains("keeps every job"));
            List<String> named =
                    ended.err()
                            .lines()
                            .dropWhile(line -> !line.endsWith("these edits:"))
                            .filter(line -> line.contains(" -> "))
                            .map(line -> line.strip().split(": ")[0])
                            .toList();
            assertEquals(expected.size(), named.size(), ended.err());
            for (String path : expected) {
                assertTrue(named.stream().anyMatch(line -> line.endsWith(path)), ended.err());
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    .; ''
                    .Resources.Pager = {Type: "AWS::SNS::Topic"}; Resources.Pager
                    .Resources.PruneAlarm.Properties.AlarmActions = ["arn"]; PruneAlarm.Properties.AlarmActions
                    .Resources.MainLostAlarm.Properties.AlarmActions += ["arn"]; MainLostAlarm.Properties.AlarmActions
                    .Resources.SnapshotAlarm.Properties.Period = 7200; SnapshotAlarm.Properties.Period
                    .Resources.PruneSchedule.Properties += {State: "DISABLED", ScheduleExpression: "cron(0 1 * * ? *)"}; State ScheduleExpression
                    .Resources.PruneLog.Properties.RetentionInDays = 365; RetentionInDays
                    del(.Resources.PruneAlarm, .Resources.PruneLog.Properties.RetentionInDays); PruneAlarm RetentionInDays
                    del(.Resources.MainLostAlarm); ''
                    .Resources.VolumesAlarm.Properties.OKActions = ["arn"]; VolumesAlarm.Properties.OKActions
                    .Resources.VolumesFunction.Properties.MemorySize = 2048; VolumesFunction.Properties.MemorySize
                    .Resources.AgeAlarm = .Resources.VerifyAlarm; Resources.AgeAlarm
                    .Resources.VerifyAlarm.Properties.AlarmName = "ours"; VerifyAlarm.Properties.AlarmName
                    .Resources.VerifyRole.Properties.Policies[0].PolicyDocument.Statement[0].Action += ["ec2:DescribeTags"]; commands.PolicyDocument.Statement
                    .Resources.PruneSchedule.Properties.Target.Input["Fn::Sub"] |= (split("14") | join("3")); --keep-daily
                    .Resources.PruneRole.Properties.Policies[0].PolicyDocument.Statement |= .[:-1]; commands.PolicyDocument.Statement
                    .Resources.Alarms.Properties.KmsMasterKeyId = "k"; KmsMasterKeyId
                    .Parameters.Zip.Default = "1.zip"; Parameters.Zip.Default
                    """)
    void of_a_stack(String edit, String paths) throws Exception {
        assertNames(
                paths, "stack.json", Release.V0_8.today("--template").out(), "jq '" + edit + "'");
    }

    /** The first edit was applied from a file. The second was made with kubectl edit. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    .; .; ''
                    job("prune").spec.suspend = true; .; prod-prune.spec.suspend
                    .; job("prune").spec.suspend = true; ''
                    .items[-1].metadata.annotations.role = "arn"; .; annotations.role
                    .; job("prune").spec.schedule = "0 1 * * *"; prod-prune.spec.schedule
                    job("verify-volumes").metadata.labels.team = "a"; .; prod-verify-volumes.metadata.labels
                    .; del(job("prune").spec.timeZone); timeZone
                    .; .items[0].spec.jobTemplate.spec.template.spec.containers[0].resources.limits.memory = "3Gi"; resources.limits.memory
                    .items[1].spec.jobTemplate.spec.template.spec.containers[0].args += ["--metrics", "/m"]; .; args.--metrics
                    .items[0].spec.jobTemplate.spec.template.spec.containers += [{name: "proxy"}]; .; containers.proxy
                    """)
    void of_cronjobs(String applied, String live, String paths) throws Exception {
        String today = Release.V0_8.today("--cronjob image --start").out();
        assertNames(
                paths,
                "cronjobs.json",
                today,
                "jq '" + JOB + applied + " | " + APPLIED + " | " + live + "'");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    ''; ''
                    /:Exec/s/ --cluster /   --cluster=/g; ''
                    /prod-prune.timer/s/4:40/1:00/; prod-prune.timer.OnCalendar
                    /prod-verify-volumes.service/s/Wants=.*/OnFailure=page.service/; prod-verify-volumes.service.OnFailure Wants
                    /prod-prune.timer:Persistent/d; prod-prune.timer.Persistent
                    /prod-snapshot.service/s/=4200/=9000/; TimeoutStartSec
                    /prod-snapshot.service/s/ExecStart=/&-/; ExecStart.wrapper
                    /prod-snapshot.service/s/Description=.*/# Ask Ann/; Description #
                    /prod-snapshot.service/s/Environment=AWS_REGION.*/& NO_PROXY=a/; Environment.NO_PROXY
                    /prod-verify-copies.service:Exec/s/$/  --metrics=a.prom/; args.--metrics
                    """)
    void of_units(String edit, String paths) throws Exception {
        Path units = folder.resolve("units");
        Release.V0_8.today("--systemd " + units);
        String today = Processes.run(units, "sh", "-c", "grep '' *").out();
        assertNames(paths, "units.txt", today, "sed '" + edit + "'");
    }
}
