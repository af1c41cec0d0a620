package command;

import aws.Connection;

import ec2.Ec2Queries;

import process.Stop;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The AWS connection of one run. It opens on first use, because some runs never call AWS. */
public final class AwsSession {
    private final AwsOptions aws;
    private final Map<String, String> env;
    private final Stop stop;
    private final Consumer<String> say;
    private final Consumer<Connection> onOpen;
    private Connection connection;
    private Ec2Queries queries;

    AwsSession(
            AwsOptions aws,
            Map<String, String> env,
            Stop stop,
            Consumer<String> say,
            Consumer<Connection> onOpen) {
        this.aws = aws;
        this.env = env;
        this.stop = stop;
        this.say = say;
        this.onOpen = onOpen;
    }

    public Connection connection() {
        if (connection == null) {
            connection = aws.connect(env).until(stop, say);
            onOpen.accept(connection);
        }
        return connection;
    }

    public Ec2Queries queries() {
        queries = queries == null ? new Ec2Queries(connection()) : queries;
        return queries;
    }

    /** Opens a separate connection to another region, optionally with another profile. */
    public Connection connect(String region, Optional<String> profile) {
        return aws.connect(env, region, profile).until(stop, say);
    }
}
