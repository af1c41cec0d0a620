//SOURCES BackupFiles.java
//SOURCES BackupFindings.java
//SOURCES BackupStore.java
//SOURCES BackupStores.java
//SOURCES ClusterSpec.java
//SOURCES ControlFile.java
//SOURCES ControlFiles.java
//SOURCES DamagedFile.java
//SOURCES MarkerFile.java
//SOURCES OtherVersion.java
//SOURCES StateStoreReader.java
//SOURCES StoreAcl.java
//SOURCES StoreContents.java
//SOURCES StoreReader.java
//SOURCES YamlMapping.java
//DEPS software.amazon.awssdk:s3:2.59.7@fatjar
//DEPS software.amazon.awssdk:aws-xml-protocol:2.59.7
//DEPS tools.jackson.core:jackson-core:3.3.1
//DEPS org.yaml:snakeyaml:2.7

/**
 * Reads etcd-manager's backup stores in S3. No class of the SDK's S3 module is loaded unless a state store is named: the
 * module would cost every start time.
 */
package store;
