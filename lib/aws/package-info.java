//SOURCES AwsFailure.java
//SOURCES AwsSettings.java
//SOURCES Backoff.java
//SOURCES CaBundle.java
//SOURCES CallLog.java
//SOURCES Connection.java
//SOURCES Credentials.java
//SOURCES Endpoints.java
//SOURCES FlatReply.java
//SOURCES KeyStates.java
//SOURCES Pages.java
//SOURCES PermanentRefusal.java
//SOURCES Permissions.java
//SOURCES Proxies.java
//SOURCES ReplyCheck.java
//SOURCES Retries.java
//SOURCES SignedReads.java
//SOURCES Transport.java
//DEPS software.amazon.awssdk:ec2:2.59.7@fatjar
//DEPS software.amazon.awssdk:aws-query-protocol:2.59.7
//DEPS software.amazon.awssdk:url-connection-client:2.59.7
//DEPS software.amazon.awssdk:sts:2.59.7@fatjar
//DEPS software.amazon.awssdk:kms:2.59.7@fatjar
//DEPS software.amazon.awssdk:sso:2.59.7@fatjar
//DEPS software.amazon.awssdk:ssooidc:2.59.7@fatjar
//DEPS software.amazon.awssdk:signin:2.59.7@fatjar
//DEPS software.amazon.awssdk:aws-json-protocol:2.59.7
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-nop:2.0.20
//RUNTIME_OPTIONS -Dslf4j.provider=org.slf4j.nop.NOPServiceProvider -Dslf4j.internal.verbosity=WARN

/**
 * Access to any AWS service: settings, sign-in, connections, retries, paging, failures and IAM
 * policies. Every failure becomes an {@link aws.AwsFailure}.
 *
 * <p>{@code @fatjar} takes a service module without its dependencies, which include Netty and the
 * Apache client. The SDK loads sts, sso, ssooidc and signin by name for profiles that assume a role
 * or sign on. The slf4j provider is named so that a start does not search every jar for one.
 */
package aws;
