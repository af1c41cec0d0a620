//SOURCES ChangeMaker.java
//SOURCES Lookout.java
//SOURCES PlanExecution.java
//SOURCES PlanOptions.java
//SOURCES PlanResult.java
//SOURCES PlanRunner.java
//SOURCES ProposedPlan.java
//SOURCES StepGuard.java
//SOURCES TagChanger.java

/** How a command shows a plan, and carries it out with --yes, one checked change at a time. */
package change;
