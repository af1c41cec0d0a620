package guide;

import command.CommandLines;
import command.TextForm;

import picocli.CommandLine.Option;

import java.util.LinkedHashSet;
import java.util.Set;

/** Declares the option that names failed volumes. {@link CommandLines} reads and repeats it. */
public final class FailedVolumes {
    @Option(
            names = CommandLines.FAILED,
            paramLabel = "VOLUME",
            converter = TextForm.VolumeId.class,
            description =
                    "treat this volume as failed, and its data as lost (not verified); repeatable")
    private Set<String> ids = new LinkedHashSet<>();
}
