//SOURCES Characters.java
//SOURCES ClusterTags.java
//SOURCES CopiedTags.java
//SOURCES EtcdTag.java
//SOURCES Generation.java
//SOURCES LiveTags.java
//SOURCES Membership.java
//SOURCES OwnTags.java
//SOURCES ProblemCode.java
//SOURCES Reader.java
//SOURCES Reason.java
//SOURCES ReportCode.java
//SOURCES Tagged.java
//SOURCES ValueForms.java
//SOURCES VolumeName.java
//SOURCES Worded.java

/**
 * The tags by which kops and etcd-manager find an etcd volume, our own tags, and the codes of what
 * can be wrong. It needs only the JDK.
 */
package tags;
