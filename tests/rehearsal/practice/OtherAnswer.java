package practice;

/**
 * An answer that AWS may give, where its documentation allows several. The simulator gives it only
 * if a test asks for it with {@link Settings#answer}.
 */
public enum OtherAnswer {
    /** A page is cut before any filter is applied. By default, that holds only for tag filters. */
    PAGE_BEFORE_FILTERS,
    /** DescribeLockedSnapshots fails for an id without a lock. By default, it leaves the id out. */
    UNLOCKED_ID_REJECTED,
    /** DescribeLockedSnapshots lists such an id, without a state. */
    UNLOCKED_ID_LISTED,
    /** IAM sees the source of CopySnapshot in the region that is called, instead of its own. */
    COPY_SOURCE_IN_DESTINATION
}
