//SOURCES Block.java
//SOURCES JudgementPage.java
//SOURCES Markup.java
//SOURCES Page.java
//SOURCES RowsBlock.java

/** A report as a self-contained HTML page, for the commands that have --page. */
package html;
