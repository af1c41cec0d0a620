package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.http.SdkHttpResponse;

import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Optional;

/** EC2 answers a wrong clock like bad credentials. Only the reply's date tells them apart. */
class WrongClockTest {
    @ParameterizedTest
    @CsvSource({
        "AuthFailure, 60, 'no (this machine''s clock is 60 minutes behind AWS; correct it)'",
        "AuthFailure, -60, 'no (this machine''s clock is 60 minutes ahead of AWS; correct it)'",
        "AuthFailure, 1, no",
        "RequestExpired, 60, 'no (this machine''s clock is 60 minutes behind AWS; correct it)'",
        "RequestExpired, 1, no (your AWS credentials have expired; renew them first)"
    })
    void the_clock_is_named_only_if_it_is_wrong(String code, int minutes, String message) {
        String date =
                DateTimeFormatter.RFC_1123_DATE_TIME.format(
                        ZonedDateTime.now(ZoneOffset.UTC).plusMinutes(minutes));
        SdkHttpResponse reply =
                SdkHttpResponse.builder().statusCode(401).putHeader("Date", date).build();
        AwsErrorDetails details =
                AwsErrorDetails.builder()
                        .errorCode(code)
                        .errorMessage("no")
                        .sdkHttpResponse(reply)
                        .build();
        AwsServiceException refusal =
                AwsServiceException.builder().statusCode(401).awsErrorDetails(details).build();

        AwsFailure failure =
                AwsFailure.of(
                        "reading",
                        refusal,
                        new PermanentRefusal.Caller("eu-central-1", Optional.empty()));

        assertEquals("reading: " + code + ": " + message, failure.getMessage());
    }
}
