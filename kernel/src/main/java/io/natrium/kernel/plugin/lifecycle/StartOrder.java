package io.natrium.kernel.plugin.lifecycle;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Puts plugins in an order in which each comes after what it needs. A required need that cannot be
 * met and a circle of required needs fail the plugins concerned and those that need them, nothing
 * else. An optional need orders if its provider is there and is dropped where it would close a
 * circle.
 *
 * <p>Pure; owner: the calling thread.
 */
final class StartOrder {

  /**
   * One thing that a plugin needs.
   *
   * @param what name for messages, such as {@code plugin tcp}
   * @param anyOf plugins that can give it; none where nothing does
   * @param required whether the plugin fails without it
   * @param missing what to say of it when nobody gives it, such as {@code is not there}
   */
  record Need(String what, Set<String> anyOf, boolean required, String missing) {

    Need {
      anyOf = Set.copyOf(anyOf);
    }
  }

  /**
   * The result.
   *
   * @param order ids that can start, in order
   * @param failed ids that cannot, with the reason
   */
  record Plan(List<String> order, Map<String, String> failed) {}

  private final Map<String, List<Need>> needs = new LinkedHashMap<>();
  private final Map<String, String> failed = new LinkedHashMap<>();

  private StartOrder(Map<String, List<Need>> needs) {
    this.needs.putAll(needs);
  }

  /** Orders plugins; where needs leave a choice, the order of the map decides. */
  static Plan of(Map<String, List<Need>> needs) {
    return new StartOrder(needs).plan();
  }

  private Plan plan() {
    failUnmet();
    for (String id : healthy()) {
      if (isHealthy(id) && reach(id, true).contains(id)) {
        List<String> circle = new ArrayList<>(List.of(id));
        reach(id, true).stream()
            .filter(other -> !other.equals(id) && reach(other, true).contains(id))
            .forEach(circle::add);
        String path = String.join(" -> ", circle) + " -> " + id;
        circle.forEach(one -> failed.put(one, "needs itself in a circle: " + path));
      }
    }
    failUnmet();
    List<String> order = new ArrayList<>();
    Set<String> begun = new HashSet<>();
    healthy().forEach(id -> visit(id, begun, order));
    return new Plan(List.copyOf(order), Map.copyOf(failed));
  }

  private List<String> healthy() {
    return needs.keySet().stream().filter(id -> !failed.containsKey(id)).toList();
  }

  /** Fails what misses something, until nothing more fails. */
  private void failUnmet() {
    boolean changed = true;
    while (changed) {
      changed = false;
      for (String id : healthy()) {
        String reason = unmet(needs.get(id));
        if (reason != null) {
          failed.put(id, reason);
          changed = true;
        }
      }
    }
  }

  private String unmet(List<Need> all) {
    for (Need need : all) {
      if (need.required() && need.anyOf().stream().noneMatch(this::isHealthy)) {
        boolean known = need.anyOf().stream().anyMatch(needs::containsKey);
        return "requires " + need.what() + ", which " + (known ? "cannot start" : need.missing());
      }
    }
    return null;
  }

  private boolean isHealthy(String id) {
    return needs.containsKey(id) && !failed.containsKey(id);
  }

  private List<String> providers(String id, boolean requiredOnly) {
    List<String> providers = new ArrayList<>();
    for (Need need : needs.get(id)) {
      if (need.required() || !requiredOnly) {
        for (String other : needs.keySet()) {
          if (need.anyOf().contains(other) && isHealthy(other)) {
            providers.add(other);
          }
        }
      }
    }
    return providers;
  }

  /** All that a plugin needs, directly or not; itself if it is in a circle. */
  private Set<String> reach(String id, boolean requiredOnly) {
    Set<String> reached = new LinkedHashSet<>();
    follow(id, requiredOnly, reached);
    return reached;
  }

  private void follow(String id, boolean requiredOnly, Set<String> reached) {
    for (String other : providers(id, requiredOnly)) {
      if (reached.add(other)) {
        follow(other, requiredOnly, reached);
      }
    }
  }

  private void visit(String id, Set<String> begun, List<String> order) {
    if (begun.add(id)) {
      List<String> required = providers(id, true);
      for (String other : providers(id, false)) {
        if (required.contains(other) || !reach(other, false).contains(id)) {
          visit(other, begun, order);
        }
      }
      order.add(id);
    }
  }
}
