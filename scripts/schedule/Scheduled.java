import output.Console;

import scripts.schedule.LambdaHandler;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The AWS Lambda handler. Deployed stacks name it as {@code Scheduled::handle}, so it must stay in
 * the unnamed package.
 */
public final class Scheduled {
    public void handle(InputStream event, OutputStream reply) throws IOException {
        new LambdaHandler(Console.system()).handle(event, reply);
    }
}
