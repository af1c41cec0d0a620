package report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import support.Harness;

import java.util.List;

class HelpLayoutTest {
    @Test
    void the_sections_of_the_help_are_in_order() {
        String help = new Harness(null).restoreVolume("--help").out();
        List<String> sections =
                List.of(
                        "Restore etcd volumes from a snapshot set. Shows a plan first.",
                        "Examples:",
                        "Options:",
                        "Dangerous options:",
                        "Global options:",
                        "Exit codes:");
        assertEquals(sections, help.lines().filter(sections::contains).toList(), help);
    }
}
