package io.natrium.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.Problems;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only parses. No test here may make an {@link Identity}, because the defaults are real hosts. */
class AwsVariablesTest {
  private final Map<String, String> environment = new HashMap<>();
  private final Problems problems = new Problems();
  private final ConfigFields fields = ConfigFields.of(ConfigMap.empty(), problems);

  private Login with(String name, String value) {
    environment.put("AWS_" + name, value);
    return new AwsVariables(environment).login(fields, "eu-west-1");
  }

  @Test
  void prefersSourcesInTheOrderOfTheSdks() {
    assertEquals(
        new Login.Instance("http://127.0.0.1:1/"),
        with("EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1"));
    assertEquals(
        new Login.Container("http://[::1]:2/v1?a=b", "", ""),
        with("CONTAINER_CREDENTIALS_FULL_URI", "http://[::1]:2/v1?a=b"));
    assertTrue(
        ((Login.Container) with("CONTAINER_CREDENTIALS_RELATIVE_URI", "/v2/id"))
            .url()
            .endsWith(".2/v2/id"));
    environment.put("AWS_ROLE_ARN", "arn");
    assertEquals(
        new Login.Role("https://sts.eu-west-1.amazonaws.com/", "arn", "file", "natrium"),
        with("WEB_IDENTITY_TOKEN_FILE", "file"));
    assertEquals(
        "https://sts.cn-north-1.amazonaws.com.cn/",
        ((Login.Role) with("REGION", "cn-north-1")).stsEndpoint());
    environment.put("AWS_ACCESS_KEY_ID", "id");
    assertEquals(new Login.Keys("id", "secret", ""), with("SECRET_ACCESS_KEY", "secret"));
    assertFalse(problems.hasErrors());
  }

  @Test
  void takesNoRoleUnlessAsked() {
    environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:1");
    Login.read(fields, new AwsVariables(environment), "");
    assertTrue(problems.errors().get(0).text().contains("credentials: aws"));
  }

  @ParameterizedTest
  @CsvSource({
    "ACCESS_KEY_ID, id",
    "CONTAINER_CREDENTIALS_FULL_URI, http://127.0.0.1.invalid/",
    "CONTAINER_CREDENTIALS_FULL_URI, http://localhost@host.invalid/",
    "CONTAINER_CREDENTIALS_RELATIVE_URI, .invalid/",
    "EC2_METADATA_DISABLED, TRUE",
    "EC2_METADATA_SERVICE_ENDPOINT, localhost",
    "PROFILE, staging"
  })
  void namesAWrongVariable(String name, String value) {
    with(name, value);
    assertTrue(problems.errors().get(0).text().contains(name), problems.errors()::toString);
  }
}
