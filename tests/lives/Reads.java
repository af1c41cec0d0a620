package lives;

import java.util.Random;

/** Whether IAM allows reading the blocks of snapshots. */
enum Reads {
    ALLOWED,
    DENIED,
    /** Every second command is denied on average, as when operators use different roles. */
    SOMETIMES_DENIED;

    boolean deniesNextCommand(Random dice) {
        return this == DENIED || this == SOMETIMES_DENIED && dice.nextBoolean();
    }
}
