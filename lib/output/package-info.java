//SOURCES ChangeRows.java
//SOURCES ChangeSection.java
//SOURCES CheckResult.java
//SOURCES Console.java
//SOURCES EtcdReport.java
//SOURCES ExpectedProblems.java
//SOURCES Finding.java
//SOURCES HelpLayout.java
//SOURCES Launcher.java
//SOURCES NextRows.java
//SOURCES ProblemRows.java
//SOURCES ProblemSelection.java
//SOURCES ProgressBar.java
//SOURCES RecoverySection.java
//SOURCES RecoveryView.java
//SOURCES ReportLine.java
//SOURCES ReportView.java
//SOURCES SetSection.java
//SOURCES StatusSection.java
//SOURCES Stderr.java
//SOURCES TimeText.java
//SOURCES VolumeTable.java
//DEPS info.picocli:picocli:4.7.7

/** The sections and screens that the commands share, and the console that shows them. */
package output;
