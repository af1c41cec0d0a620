package change;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Hides --etcd from the help and completion of a command that works on whole snapshot sets. The
 * option is still parsed, so that the command can explain why it is rejected.
 */
public final class HiddenEtcdOption implements CommandLine.IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
        OptionSpec etcd = command.findOption("--etcd");
        return command.remove(etcd).addOption(etcd.toBuilder().hidden(true).build());
    }
}
