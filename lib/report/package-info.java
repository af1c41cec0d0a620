//SOURCES Foreseen.java
//SOURCES HintRows.java
//SOURCES JsonText.java
//SOURCES Outcome.java
//SOURCES Problem.java
//SOURCES Report.java
//SOURCES Row.java
//SOURCES RowText.java
//SOURCES Rows.java
//SOURCES Table.java
//SOURCES TerminalText.java
//SOURCES Tone.java
//DEPS tools.jackson.core:jackson-databind:3.3.1
//DEPS tools.jackson.core:jackson-core:3.3.1
//DEPS com.fasterxml.jackson.core:jackson-annotations:2.23
//COMPILE_OPTIONS -XDstringConcat=inline
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//RUNTIME_OPTIONS -Xms64m -XX:NewSize=42m -XX:MetaspaceSize=64m -Xlog:disable
//RUNTIME_OPTIONS -XX:MaxRAMPercentage=50 -XX:ErgoHeapSizeLimit=16g

/**
 * The envelope of a report, its problems and exit code, and its forms as JSON and as rows on a terminal.
 * It knows nothing of AWS and decides nothing about volumes.
 *
 * <p>The other collectors are turned off, because Java does not start if JAVA_TOOL_OPTIONS selects a second one.
 * The heap grows with the job, to half of the machine or container. The limit keeps pointers compressed.
 *
 * <p>All three parts of Jackson are named: beside the AWS SDK's modules JBang resolves older ones that do not fit together.
 * The JVM options are for short runs. JVM log lines would go to stdout, so they are off. Strings are joined as in Java 8, since
 * the newer way spends 20 ms of each start on making code. Scripts add {@code TieredStopAtLevel=1}, which saves a quarter of a
 * second. Not so inspect-snapshot: each block has a checksum, and only the second compiler makes SHA-256 fast.
 */
package report;
