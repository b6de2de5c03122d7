<?xml version="1.0" encoding="UTF-8"?>
<archetype-descriptor xmlns="http://maven.apache.org/plugins/maven-archetype-plugin/archetype-descriptor/1.1.0" name="natrium-plugin">
  <requiredProperties>
    <requiredProperty key="kind">
      <defaultValue>service</defaultValue>
      <validationRegex>service|authenticator|transport|protocol|interceptor</validationRegex>
    </requiredProperty>
  </requiredProperties>
  <!-- A file set cannot depend on a property, so archetype-post-generate.groovy keeps one kind. -->
  <fileSets>
    <fileSet filtered="true" encoding="UTF-8">
      <directory>natrium-kinds</directory>
      <includes>
        <include>*/*.md</include>
        <include>*/*.conf</include>
      </includes>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>natrium-kinds/service/src/main/java</directory>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>natrium-kinds/service/src/test/java</directory>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>natrium-kinds/authenticator/src/main/java</directory>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>natrium-kinds/authenticator/src/test/java</directory>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>natrium-kinds/transport/src/main/java</directory>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>natrium-kinds/transport/src/test/java</directory>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>natrium-kinds/protocol/src/main/java</directory>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>natrium-kinds/protocol/src/test/java</directory>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>natrium-kinds/interceptor/src/main/java</directory>
    </fileSet>
    <fileSet filtered="true" packaged="true" encoding="UTF-8">
      <directory>natrium-kinds/interceptor/src/test/java</directory>
    </fileSet>
  </fileSets>
</archetype-descriptor>
