//SOURCES ChangeMaker.java
//SOURCES HiddenEtcdOption.java
//SOURCES Lookout.java
//SOURCES PlanExecution.java
//SOURCES PlanOptions.java
//SOURCES PlannedCommand.java
//SOURCES ProposedPlan.java

/** How a command shows a plan, and carries it out with --yes, one checked change at a time. */
package change;
