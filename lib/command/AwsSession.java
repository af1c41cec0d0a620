package command;

import aws.Connection;

import ec2.ClusterSearch;
import ec2.Ec2Queries;

import output.Console;

import process.Stop;

import java.util.Optional;
import java.util.function.Consumer;

/** The AWS connection of one run. It opens on first use, because some runs never call AWS. */
public final class AwsSession {
    private final AwsOptions aws;
    private final boolean coversAllClusters;
    private final Console console;
    private final Stop stop;
    private final Consumer<String> say;
    private final Consumer<Connection> onOpen;
    private Connection connection;
    private Ec2Queries queries;
    private Optional<ClusterSearch> search = Optional.empty();

    AwsSession(
            AwsOptions aws,
            boolean coversAllClusters,
            Console console,
            Stop stop,
            Consumer<String> say,
            Consumer<Connection> onOpen) {
        this.aws = aws;
        this.coversAllClusters = coversAllClusters;
        this.console = console;
        this.stop = stop;
        this.say = say;
        this.onOpen = onOpen;
    }

    public Connection connection() {
        if (connection == null) {
            connection = prepare(aws.connect(console.env()));
            onOpen.accept(connection);
        }
        return connection;
    }

    public Ec2Queries queries() {
        queries = queries == null ? new Ec2Queries(connection(), coversAllClusters) : queries;
        return queries;
    }

    public ClusterSearch search() {
        return search.orElseGet(this::queries);
    }

    /** Replaces the search of the whole region from now on. */
    public void searchWith(ClusterSearch other) {
        search = Optional.of(other);
    }

    /** Opens a separate connection to another region, optionally with another profile. */
    public Connection connect(String region, Optional<String> profile) {
        return prepare(aws.connect(console.env(), region, profile));
    }

    private Connection prepare(Connection opened) {
        if (aws.isDebug()) {
            opened.logTo(console.err()::println);
        }
        return opened.until(stop, say);
    }
}
