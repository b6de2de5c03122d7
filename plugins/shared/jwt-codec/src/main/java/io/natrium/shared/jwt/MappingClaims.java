package io.natrium.shared.jwt;

import io.natrium.spi.account.SubjectMapping;
import io.natrium.spi.account.SubjectMapping.Destination;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.AccountHash;
import io.natrium.spi.subject.SubjectTransform;
import io.natrium.spi.subject.TransformException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The mappings of an account in its claims. Pure. */
final class MappingClaims {

  private static final int WHOLE = 100;

  private MappingClaims() {}

  static List<SubjectMapping> of(JsonObject mappings) {
    List<SubjectMapping> read = new ArrayList<>();
    for (String source : mappings.members().keySet()) {
      List<Destination> destinations = new ArrayList<>();
      for (JsonObject each : mappings.objects(source)) {
        long weight = each.number("weight");
        destinations.add(
            new Destination(
                each.text("subject"),
                weight == 0 ? WHOLE : (int) Math.max(-1, Math.min(weight, WHOLE + 1)),
                each.text("cluster")));
      }
      read.add(new SubjectMapping(source, destinations));
    }
    return read;
  }

  /** Names the destinations that a mapping has twice, even for different clusters. */
  static List<String> duplicates(List<SubjectMapping> mappings) {
    List<String> problems = new ArrayList<>();
    for (SubjectMapping mapping : mappings) {
      Set<String> seen = new HashSet<>();
      for (Destination one : mapping.destinations()) {
        if (!seen.add(one.subject())) {
          problems.add(
              "mapping \"%s\": duplicate entry for \"%s\""
                  .formatted(mapping.source(), one.subject()));
        }
      }
    }
    return problems;
  }

  /** Applies a check to the mappings with the account's hash filled in. */
  static List<String> check(
      List<SubjectMapping> mappings,
      String account,
      Function<List<SubjectMapping>, List<String>> check) {
    try {
      return check.apply(specified(mappings, account));
    } catch (TransformException wrong) {
      return List.of("Mapping: " + wrong.getMessage());
    }
  }

  static List<String> problems(List<SubjectMapping> mappings) {
    List<String> problems = new ArrayList<>();
    for (SubjectMapping mapping : mappings) {
      ClaimedSubjects.problemWith(mapping.source()).ifPresent(problems::add);
      Map<String, Integer> weights = new HashMap<>();
      for (Destination one : mapping.destinations()) {
        if (weights.merge(one.cluster(), one.weight(), Integer::sum) > WHOLE || one.weight() < 0) {
          problems.add(
              "Mapping \""
                  + mapping.source()
                  + "\" exceeds 100% among all of it's weighted to mappings");
        }
        try {
          SubjectTransform.of(mapping.source(), one.subject());
        } catch (TransformException wrong) {
          problems.add("Mapping \"" + mapping.source() + "\": " + wrong.getMessage());
        }
      }
    }
    return problems;
  }

  /** The same as the kernel takes them, for an account. */
  static List<SubjectMapping> specified(List<SubjectMapping> mappings, String account)
      throws TransformException {
    List<SubjectMapping> all = new ArrayList<>();
    for (SubjectMapping mapping : mappings) {
      List<Destination> destinations = new ArrayList<>();
      for (Destination one : mapping.destinations()) {
        String subject = AccountHash.fill(one.subject(), account);
        destinations.add(new Destination(subject, one.weight(), one.cluster()));
      }
      all.add(new SubjectMapping(AccountHash.fill(mapping.source(), account), destinations));
    }
    return all;
  }
}
