package io.natrium.kernel.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountExport.Access;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountLimits;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.memory.MemoryBudget;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AccountsTest {

  private final Accounts accounts = new Accounts(MemoryBudget.of(1 << 30));

  private static AccountOptions withShop() {
    Map<String, AccountSpec> specs = new LinkedHashMap<>(AccountOptions.defaults().accounts());
    specs.put(
        "SHOP",
        account("SHOP", List.of(new AccountExport.Stream("prices", Access.PUBLIC)), List.of()));
    return new AccountOptions(specs, List.of(), AccountOptions.DEFAULT_SYSTEM, true);
  }

  private static AccountSpec account(
      String name, List<AccountExport> exports, List<AccountImport> imports) {
    return new AccountSpec(
        name,
        "",
        AccountLimits.NONE,
        exports,
        imports,
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static AccountSpec buyerOf(String subject) {
    return account(
        "BUYER", List.of(), List.of(new AccountImport.Stream("SHOP", subject, subject, false)));
  }

  @Test
  void shouldBindImportsOfOtherAccountsAnewWhenTheFileChanges() {
    accounts.apply(withShop());
    Account buyer = accounts.put(buyerOf("prices")).get(0);
    assertEquals(1, buyer.streamImports().size());

    accounts.apply(AccountOptions.defaults());
    assertEquals(List.of(), buyer.streamImports());

    accounts.apply(withShop());
    assertSame(accounts.byName("SHOP").orElseThrow(), buyer.streamImports().get(0).from());
  }

  @Test
  void shouldBindOnlyWhatIsExported() {
    accounts.apply(withShop());
    assertEquals(List.of(), accounts.put(buyerOf("secrets")).get(0).imports());
    assertEquals(1, accounts.put(buyerOf("prices")).get(0).imports().size());
  }

  @Test
  void shouldLeaveImportersAloneWhileExportsStay() {
    Access open = Access.PUBLIC;
    AccountSpec seller = account("SELLER", List.of(new AccountExport.Stream("a", open)), List.of());
    accounts.put(
        account("FAN", List.of(), List.of(new AccountImport.Stream("SELLER", "a", "a", false))));
    assertEquals(2, accounts.put(seller).size());
    assertEquals(1, accounts.put(seller).size());
    assertEquals(1, accounts.byName("FAN").orElseThrow().streamImports().size());
    assertEquals(2, accounts.put(account("SELLER", List.of(), List.of())).size());
    assertEquals(List.of(), accounts.byName("FAN").orElseThrow().streamImports());
  }

  @Test
  void shouldCountClientsElsewhereBeforeAnAccountComes() {
    Accounts accounts = new Accounts(MemoryBudget.of(1 << 30));
    accounts.connectedElsewhere("A", "one", 3, 0);
    accounts.connectedElsewhere("A", "two", 4, 1);
    accounts.put(
        new AccountSpec(
            "A",
            "",
            new AccountLimits(10, 10, -1, -1),
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
    accounts.connectedElsewhere("A", "one", 0, 0);
    assertEquals(6, accounts.byName("A").orElseThrow().room(false));
    assertEquals(9, accounts.byName("A").orElseThrow().room(true));
  }

  @Test
  void shouldImportALiteralSubjectForAllSubscribersOfAWildcard() {
    accounts.apply(withShop());
    AccountImport wide = new AccountImport.Stream("SHOP", "prices", "in.*", false);
    StreamImport bound =
        accounts.put(account("BUYER", List.of(), List.of(wide))).get(0).streamImports().get(0);
    assertEquals(
        "in.*",
        new String(bound.mapperFor("in.x".getBytes(UTF_8)).map("prices".getBytes(UTF_8)), UTF_8));
  }
}
