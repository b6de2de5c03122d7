package io.natrium.auth.oidc;

import io.natrium.spi.account.OperatorMode;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Reads {@code plugins.auth-oidc}; {@code onChange} puts the options of a reload into force. */
record OidcSection(Consumer<OidcOptions> onChange) implements ConfigSection<OidcOptions> {

  @Override
  public String name() {
    return "auth-oidc";
  }

  @Override
  public Set<String> keys() {
    return Set.of("plugins.auth-oidc");
  }

  @Override
  public OidcOptions defaults() {
    return new OidcOptions(List.of());
  }

  @Override
  public OidcOptions read(ConfigFields fields, Problems problems) {
    List<Issuer> issuers = new ArrayList<>();
    for (ConfigFields block : IssuerReader.blocks(fields, "issuers")) {
      Issuer issuer = new IssuerReader(block).read();
      if (issuers.stream().anyMatch(other -> other.name().equals(issuer.name()))) {
        block.error("issuer", "the issuer " + Quoted.of(issuer.name()) + " is listed twice");
      }
      issuers.add(issuer);
    }
    return new OidcOptions(List.copyOf(issuers));
  }

  @Override
  public void check(OidcOptions own, ConfigView all, Problems problems) {
    if (!own.issuers().isEmpty()
        && all.section(OperatorMode.SECTION, OperatorMode.class)
            .filter(OperatorMode::isOn)
            .isPresent()) {
      problems.error(position(all), "auth-oidc cannot be used in operator mode");
    }
  }

  private Position position(ConfigView all) {
    return all.root()
        .block("plugins")
        .flatMap(it -> it.block(name()))
        .orElse(all.root())
        .position();
  }

  @Override
  public void test(OidcOptions own, ConfigView all, Problems problems) {
    try {
      own.checkFiles();
    } catch (IOException e) {
      problems.error(position(all), "auth-oidc: " + e.getMessage());
    }
  }

  @Override
  public ReloadPlan plan(OidcOptions from, OidcOptions to) {
    if (from.equals(to)) {
      // The keys may have changed all the same.
      return to.issuers().isEmpty()
          ? ReloadPlan.unchanged()
          : ReloadPlan.apply(() -> onChange.accept(to));
    }
    try {
      to.checkFilesAfter(from);
      return new ReloadPlan.Apply(() -> onChange.accept(to), true);
    } catch (IOException e) {
      return ReloadPlan.reject("auth-oidc: " + e.getMessage());
    }
  }
}
