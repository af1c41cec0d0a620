//SOURCES DetachedProcess.java
//SOURCES EtcdProgram.java
//SOURCES PeerNames.java
//SOURCES PrivateFolder.java
//SOURCES RunCertificate.java
//SOURCES RunningEtcd.java

/**
 * A real etcd on this machine. It ends with the process that started it, its files can go away with
 * that process too, and its members know each other by the names that they have on AWS.
 */
package etcd;
