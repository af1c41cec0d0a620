package checks;

import practice.Cloud;
import practice.PracticeClock;
import practice.Settings;
import practice.World;

import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * An AWS account at one point in time. Each run gets a simulator of its own, so that no run affects
 * another.
 *
 * @param setUp adds what a world cannot describe, such as a lifecycle rule
 * @param options further options of verify-quorum-volumes
 */
public record Account(
        String name,
        World world,
        Instant now,
        Settings settings,
        Consumer<Cloud> setUp,
        List<String> options) {

    public static Account of(String name, World world, Instant now) {
        return new Account(name, world, now, RestoreFixture.quick(), cloud -> {}, List.of());
    }

    public Account withSetUp(Consumer<Cloud> other) {
        return new Account(name, world, now, settings, other, options);
    }

    Account named(String other) {
        return new Account(other, world, now, settings, setUp, options);
    }

    Account with(World other) {
        return new Account(name, other, now, settings, setUp, options);
    }

    Account with(Settings other) {
        return new Account(name, world, now, other, setUp, options);
    }

    Account after(Duration time) {
        return new Account(name, world, now.plus(time), settings, setUp, options);
    }

    /** The same account, in which every listing takes several pages. */
    Account withPagesOf(int items) {
        return with(settings.pageCap(items).emptyPages(true));
    }

    Cloud start() {
        Cloud cloud = Cloud.start(world, settings.clock(PracticeClock.manual(now)));
        setUp.accept(cloud);
        cloud.clearJournal();
        return cloud;
    }
}
