//SOURCES DetachedProcess.java
//SOURCES EtcdProgram.java
//SOURCES LocalCluster.java
//SOURCES MemberClient.java
//SOURCES PeerNames.java
//SOURCES PeerUrls.java
//SOURCES PrivateFolder.java
//SOURCES RunCertificate.java
//SOURCES RunningEtcd.java
//DEPS tools.jackson.core:jackson-databind:3.3.1
//DEPS tools.jackson.core:jackson-core:3.3.1
//DEPS com.fasterxml.jackson.core:jackson-annotations:2.23

/**
 * A real etcd on this machine. It ends with the process that started it, its files can go away with
 * that process too, and its members know each other by the names that they have on AWS.
 */
package etcd;
