package practice;

import java.util.regex.Pattern;

import com.sun.net.httpserver.Headers;

/**
 * Keeps web pages away from the cloud. A browser on this machine sends requests to loopback for any page: from a form or a link,
 * or to a name of the page's own that suddenly leads here (DNS rebinding). Clients of AWS send no Origin, and sign what they
 * change. A browser does neither (Fetch Standard, "Origin header").
 */
final class WebPages {
    /** A page can make its own name lead here, but no address. Practice nodes use a bridge in 10.0.0.0/8. */
    private static final Pattern ADDRESS = Pattern.compile("(?i)(localhost|(127|10)(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?");

    private WebPages() {
    }

    /** Refuses a request that went to another name, or that a page made. */
    static void refuse(Headers headers) {
        String host = headers.getFirst("Host");
        if (host == null || !ADDRESS.matcher(host).matches()) {
            throw Ec2Error.of(403, "UnauthorizedOperation", "The simulator only accepts the hosts 127.0.0.1 and localhost, not "
                    + host + ".");
        }
        if (headers.containsKey("Origin")) {
            throw Ec2Error.of(403, "UnauthorizedOperation", "The simulator does not accept requests from web pages.");
        }
    }

    /** A link can make a browser send a GET. Nobody but a client of AWS names an access key. */
    static void refuseChange(String action, String method, String caller) {
        if (!method.equals("POST")) {
            throw Ec2Error.of(405, "UnsupportedOperation", "The simulator requires POST for " + action + ".");
        }
        refuseUnsigned(action, caller);
    }

    static void refuseUnsigned(String action, String caller) {
        if (caller.isEmpty()) {
            throw Ec2Error.of(401, "AuthFailure", "The simulator requires an access key for " + action + ". Any value works.");
        }
    }
}
