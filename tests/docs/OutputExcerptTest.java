package docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

class OutputExcerptTest {
    private static final List<String> OUTPUT =
            List.of(
                    "LOST  k8s.mycompany.tld",
                    "main  1/3 members",
                    "  ok  a  vol-0123456789abcdef0  2026-02-04 09:00 UTC, 3 days ago",
                    "Recovery steps for main");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    LOST  k8s.mycompany.tld;...;Recovery steps ...                  | ''
                    ok  a  vol-0fffffffffffffff1  2027-01-01 10:30 UTC, 5 min ago   | ''
                    main  2/3 members                                 | main  2/3 members
                    Recovery steps                                    | Recovery steps
                    main  1/3 members;LOST ...                        | LOST ...
                    Recovery steps ...;Recovery ...                   | Recovery ...
                    """)
    void lines_must_occur_in_order_and_only_variable_values_may_differ(
            String excerpt, String missing) {
        assertEquals(
                missing, OutputExcerpt.missingLine(List.of(excerpt.split(";")), OUTPUT).orElse(""));
    }
}
