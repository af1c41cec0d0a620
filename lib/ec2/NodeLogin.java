package ec2;

import java.util.Optional;

/** What ssh needs to know about a running node. */
public record NodeLogin(
        String instance,
        Optional<String> privateAddress,
        Optional<String> publicAddress,
        Optional<String> image) {}
