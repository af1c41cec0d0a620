package image;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which sets of logs may start in any order. The first four are sets of a real etcd. */
class StartOrderTest {

    /** A log is written term/index/commit; members are called a, b, c and so on. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "3 | 2/810/809 2/1497/1496 2/1498/1497       | any_order      | cb  | 1",
        "3 | 2/810/809 2/4568/4566 2/4568/4565       | any_order      | bc  | 0",
        "3 | 2/4568/4567 2/17140/17139 2/17143/17141 | ordered        | cb  | 3",
        "3 | 2/810/809 2/810/809 2/4568/4566         | ordered        | ca  | 3758",
        "3 | 2/100/100 2/100/99 2/100/98             | any_order      | ab  | 0",
        "3 | 2/100/85 3/90/88 3/95/90                | any_order      | cb  | 5",
        "3 | 2/100/99 2/99/99 3/100/99               | any_order      | ca  | 1",
        "3 | 2/5/5 2/9/9                             | any_order      | ba  | 0",
        "3 | 2/5/5                                   | single         | a   | 0",
        "5 | 2/9/9 2/5/5                             | single         | a   | 0",
        "5 | 2/1/1 2/2/2 2/3/3 2/4/3 2/5/3           | any_order      | edc | 2",
        "5 | 2/1/1 2/2/2 2/3/3 2/4/4 2/5/3           | ordered        | edc | 2",
        "1 | 2/7/7                                   | any_order      | a   | 0",
        "2 | 2/7/7 2/8/8                             | any_order      | ba  | 0",
        "3 |                                         | not_restorable |     | 0"})
    void the_order_follows_from_the_logs(int voters, String logs, String verdict, String first, long atRisk) {
        List<StartOrder.Log> all = new ArrayList<>();
        for (String log : logs == null ? new String[0] : logs.split(" ")) {
            String[] numbers = log.split("/");
            all.add(new StartOrder.Log(Character.toString('a' + all.size()), Long.parseLong(numbers[0]),
                    Long.parseLong(numbers[1]), Long.parseLong(numbers[2])));
        }
        StartOrder order = StartOrder.of(all, voters);
        assertEquals(verdict + " " + (first == null ? "" : first) + " " + atRisk,
                order.verdict().word() + " " + String.join("", order.first()) + " " + order.atRisk(), order.because());
    }
}
