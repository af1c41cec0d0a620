package lives;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The accounts that the generated restores by hand leave, for the properties of the checks. */
public final class HandRestoreAccounts {
    private HandRestoreAccounts() {}

    /** Each has a state store, because the checks run with and without it. */
    public static List<checks.Account> named(Predicate<String> isWanted) {
        return Stream.concat(
                        HandRestore.withAtMostOneSlip().stream(),
                        LongStream.range(0, 500).mapToObj(HandRestore::withTwoSlips))
                .filter(restore -> restore.hasStateStore() && isWanted.test(nameOf(restore)))
                .map(HandRestoreAccounts::after)
                .toList();
    }

    private static String nameOf(HandRestore restore) {
        return "by hand: " + restore;
    }

    private static checks.Account after(HandRestore restore) {
        Account account = new HandRestoreTrial(restore, Reads.ALLOWED).restored().account;
        return checks.Account.of(nameOf(restore), HandRestoreTrial.world(account), account.now);
    }
}
