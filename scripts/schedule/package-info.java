//SOURCES AlarmTopic.java
//SOURCES Alarms.java
//SOURCES CronJobs.java
//SOURCES Dockerfile.java
//SOURCES Job.java
//SOURCES LambdaHandler.java
//SOURCES LogMetrics.java
//SOURCES Recurrence.java
//SOURCES Schedule.java
//SOURCES ScheduleOptions.java
//SOURCES Scheduled.java
//SOURCES SecondRegion.java
//SOURCES ShortReport.java
//SOURCES Stack.java
//SOURCES Target.java
//SOURCES UnitFolder.java
//SOURCES UnitText.java
//SOURCES UnitWriter.java
//SOURCES Units.java
//SOURCES WriteErrors.java
//SOURCES Zip.java
//DEPS tools.jackson.core:jackson-databind:3.3.1

/**
 * The commands that run by themselves, when they run, and what makes an engine run them: AWS Lambda, systemd or Kubernetes. No
 * command stands here that restores something or corrects tags.
 */
package scripts.schedule;
