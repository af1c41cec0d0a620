package scripts.recovery.observe;

import cluster.ProblemCode;

import image.Flaw;

import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.plan.Readings;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Copies a member's files to this machine, once per run, and joins its WAL with a database. The
 * files on the node stay as they are.
 */
final class MemberCopies {
    private final NodeQueries nodes;
    private final Databases databases;
    private final Once<Path> folders = new Once<>();
    private final Once<Readings.Salvaged> results = new Once<>();

    MemberCopies(NodeQueries nodes, Databases databases) {
        this.nodes = nodes;
        this.databases = databases;
    }

    Readings.Salvaged salvage(
            String etcd, MemberDisk member, String token, Optional<LocalCopy> base) throws Halt {
        String name = member.volumeId() + ":data/" + token;
        Path files = folders.get(name, () -> fetch(etcd, member, token, name));
        return results.get(
                name + base.map(LocalCopy::path),
                () -> {
                    try {
                        return Salvaging.join(
                                files,
                                member.state().version(),
                                base.map(LocalCopy::path),
                                databases.newFolder());
                    } catch (Flaw unfit) {
                        throw new Halt(ProblemCode.CHECK_FAILED, unfit.getMessage() + ".");
                    } catch (IOException | UncheckedIOException e) {
                        throw Databases.cannotCopy(name, e);
                    }
                });
    }

    private Path fetch(String etcd, MemberDisk member, String token, String name) throws Halt {
        try {
            Path folder = databases.folderFor(name);
            Optional<String> failure = nodes.fetchMember(etcd, member, token, folder);
            if (failure.isPresent()) {
                throw new Halt(
                        ProblemCode.CHECK_FAILED,
                        "Cannot copy " + name + ": " + failure.get() + ".");
            }
            return folder;
        } catch (IOException e) {
            throw Databases.cannotCopy(name, e);
        }
    }
}
