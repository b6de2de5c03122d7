<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>aircompressor</id>
  <formats>
    <format>jar</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <!-- What the JetStream plugin takes of the library: Zstandard, without 2 MB of native code. -->
  <fileSets>
    <fileSet>
      <directory>../../plugins/jetstream/target/plugin/content/io/airlift</directory>
      <outputDirectory>io/airlift</outputDirectory>
    </fileSet>
  </fileSets>
</assembly>
