package io.natrium.verify.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.natrium.verify.architecture.fixture.alpha.OpensUrl;
import java.net.HttpURLConnection;
import java.net.URL;
import org.junit.jupiter.api.Test;

/** Plugins send HTTP requests through one library. */
@AnalyzeClasses(packages = "io.natrium", importOptions = ShippedCode.class)
class HttpRulesTest {

  @ArchTest static final ArchRule ONE_CLIENT = useTheSharedClient(Codebase.NATRIUM);

  static ArchRule useTheSharedClient(Codebase code) {
    return noClasses()
        .that(code.plugins().or(code.in("shared")).and(not(code.in("shared.http"))))
        .and()
        .doNotHaveFullyQualifiedName(code.name("chronicle.KeptClasses")) // reads its own jar
        .should()
        .accessTargetWhere(describe("an HTTP connection is opened", HttpRulesTest::isHttp))
        .because("proxy, ca_file and SSL_CERT_FILE must mean the same everywhere");
  }

  private static boolean isHttp(JavaAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    return owner.isAssignableTo(HttpURLConnection.class)
        || owner.getPackageName().equals("java.net.http")
        || (owner.isEquivalentTo(URL.class)
            && access.getName().matches("openConnection|openStream|getContent"));
  }

  @Test
  void shouldCatchAnOwnConnection() {
    new Bite().catches(useTheSharedClient(Codebase.FIXTURE), OpensUrl.class);
  }
}
