//SOURCES Bucket.java
//SOURCES BucketCalls.java
//SOURCES Checksums.java
//SOURCES Expiration.java
//SOURCES Listing.java
//SOURCES MultipartCalls.java
//SOURCES ObjectCalls.java
//SOURCES Operations.java
//SOURCES S3.java
//SOURCES S3Answer.java
//SOURCES S3Error.java
//SOURCES S3Request.java
//SOURCES Version.java
//SOURCES XmlText.java

/**
 * The S3 of the practice cloud: buckets with versions, in memory, path-style. It models the calls that etcd-manager,
 * etcd-manager-ctl, kops, the AWS CLI and our own reader make, and refuses all others. Signatures are not checked.
 */
package s3;
