//SOURCES BackupFindings.java
//SOURCES BackupStore.java
//SOURCES BackupStores.java
//SOURCES Lifecycles.java
//SOURCES StoreReader.java
//DEPS software.amazon.awssdk:s3:2.59.7@fatjar
//DEPS software.amazon.awssdk:aws-xml-protocol:2.59.7

/**
 * Reads etcd-manager's backup stores in S3. No class of the SDK's S3 module is loaded unless a state store is named: the
 * module would cost every start time.
 */
package store;
