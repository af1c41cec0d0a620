//SOURCES Advice.java
//SOURCES Aftermath.java
//SOURCES CauseView.java
//SOURCES CopiesView.java
//SOURCES CostView.java
//SOURCES Dialogue.java
//SOURCES DoubtView.java
//SOURCES FallbackView.java
//SOURCES LastLines.java
//SOURCES NextPlan.java
//SOURCES RecoverReport.java
//SOURCES RecoverView.java
//SOURCES Unfinished.java
//SOURCES VolumesMadeByHand.java
//SOURCES WayBack.java

/** Shows a run as a table, as JSON, and as the next commands. */
package scripts.recovery.view;
