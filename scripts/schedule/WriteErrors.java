package scripts.schedule;

import cluster.CommandWords;

import output.Console;

import picocli.CommandLine;

import report.Outcome;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;

/** Explains why scheduled could not write a file. Any other exception is a bug. */
public record WriteErrors(Console console) implements CommandLine.IExecutionExceptionHandler {
    @Override
    public int handleExecutionException(
            Exception failure, CommandLine command, CommandLine.ParseResult parsed)
            throws Exception {
        if (failure instanceof FileSystemException refused) {
            String likely = "its folder is missing or read-only, or a file is in the way";
            String why = Objects.requireNonNullElse(refused.getReason(), likely);
            Path folder = Path.of(refused.getFile()).toAbsolutePath().getParent();
            String list = "ls -la " + CommandWords.quoted(folder.toString());
            console.error("cannot write " + refused.getFile() + ": " + why, list);
        } else if (failure instanceof IOException) {
            console.error("cannot write the files: " + failure.getMessage(), "df -h .");
        } else {
            throw failure;
        }
        return Outcome.UNKNOWN.exitCode();
    }
}
