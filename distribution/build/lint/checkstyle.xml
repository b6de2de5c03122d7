<?xml version="1.0"?>
<!DOCTYPE module PUBLIC
  "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
  "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Layout is the formatter's; here is only what a formatter cannot see. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <property name="fileExtensions" value="java"/>

  <!-- The properties come from exempt-java.properties. -->
  <module name="BeforeExecutionExclusionFileFilter">
    <property name="fileNamePattern" value="src.test.java.(${exempt.tests})\.java$"/>
  </module>

  <module name="FileTabCharacter">
    <property name="eachLine" value="true"/>
  </module>
  <module name="JavadocPackage"/>
  <module name="NewlineAtEndOfFile"/>
  <module name="RegexpSingleline">
    <property name="format" value="System\.(out|err)\b"/>
    <property name="message"
        value="Only the launcher may write to standard output or error; log through slf4j."/>
  </module>

  <module name="RegexpSingleline">
    <property name="id" value="nullMarked"/>
    <property name="format" value="^@(org\.jspecify\.annotations\.)?NullMarked$"/>
    <property name="minimum" value="1"/>
    <property name="maximum" value="1"/>
    <property name="message" value="Annotate a new package with @NullMarked, so that NullAway checks it."/>
  </module>

  <module name="SuppressionSingleFilter">
    <property name="files" value="(?&lt;!package-info\.java)$|src.test.java.|java.(${exempt.packages}).package-info\.java$"/>
    <property name="id" value="nullMarked"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="files" value="src.test.java."/>
    <property name="checks" value="JavadocPackage"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="files" value="distribution[\\/]"/>
    <property name="checks" value="RegexpSingleline"/>
    <property name="message" value="^(?!Annotate a new package)"/>
  </module>
  <!-- The whole public face of the SPI is documented; elsewhere Javadoc is where it helps. -->
  <module name="SuppressionSingleFilter">
    <property name="files" value="^(?!.*[\\/]spi[\\/]src[\\/]main[\\/]).*$"/>
    <property name="checks" value="MissingJavadocType|MissingJavadocMethod"/>
  </module>

  <module name="TreeWalker">
    <module name="UnusedImports"/>
    <module name="RedundantImport"/>
    <module name="AvoidStarImport"/>
    <module name="IllegalImport">
      <property name="illegalPkgs" value="com.sun.tools, jdk.internal, org.junit.Test"/>
    </module>
    <module name="MethodLength">
      <property name="max" value="80"/>
      <property name="countEmpty" value="false"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="8"/>
      <property name="tokens" value="METHOD_DEF"/>
    </module>
    <module name="IllegalType">
      <property name="illegalClassNames" value="java.util.Vector, java.util.Hashtable, java.util.Stack"/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="typeName"/>
      <property name="format"
          value="\b(class|interface|record|enum)\s+\w*(Impl|Utils?|Manager|Helper)\b"/>
      <property name="ignoreComments" value="true"/>
      <property name="message"
          value="Name the type after what it is: no Impl, Util, Utils, Manager or Helper."/>
    </module>
    <module name="EmptyCatchBlock">
      <property name="exceptionVariableName" value="^expected|ignored$"/>
    </module>
    <module name="EqualsHashCode"/>
    <module name="OneTopLevelClass"/>
    <module name="OuterTypeFilename"/>
    <module name="UpperEll"/>
    <module name="MissingJavadocType">
      <property name="scope" value="public"/>
    </module>
    <module name="MissingJavadocMethod">
      <property name="scope" value="public"/>
      <property name="allowMissingPropertyJavadoc" value="false"/>
      <property name="tokens" value="METHOD_DEF, ANNOTATION_FIELD_DEF"/>
    </module>
  </module>
</module>
