//SOURCES AwsErrors.java
//SOURCES AwsOptions.java
//SOURCES AwsSession.java
//SOURCES ClusterOptions.java
//SOURCES ClusterState.java
//SOURCES ClusterStateLoader.java
//SOURCES CommandLines.java
//SOURCES Context.java
//SOURCES DurationForm.java
//SOURCES Invocation.java
//SOURCES KeepTime.java
//SOURCES NameResolver.java
//SOURCES Names.java
//SOURCES OutputFile.java
//SOURCES RecycleBinCheck.java
//SOURCES ReportingCommand.java
//SOURCES TextForm.java
//SOURCES UnusableKey.java
//SOURCES VolumeCheck.java
//DEPS info.picocli:picocli:4.7.7
//DEPS tools.jackson.core:jackson-databind:3.3.1
//DEPS tools.jackson.core:jackson-core:3.3.1
//DEPS com.fasterxml.jackson.core:jackson-annotations:2.23

/**
 * What commands share: their base class and context, options, typed input, and what AWS's failures mean to the operator.
 */
package command;
