package io.natrium.kernel.permission;

import static io.natrium.kernel.subject.WellKnownSubjects.MQTT_UNRELEASED;

import io.natrium.kernel.interest.ByteKey;
import io.natrium.kernel.permission.SenderSection.Entry;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What {@code verified_sender} says. While it is on, a message loses the sender that it claims
 * where it enters the server, in every account and on every subject. So mappings, imports and
 * streams need no rules of their own. The kernel does this, because unloading a plugin would let
 * forgeries in. Immutable.
 */
@NullMarked
public final class SenderRules {

  public static final SenderRules OFF = new SenderRules(List.of());

  /** The subjects on which the messages of an account's clients get their sender. */
  public static final class Scope {
    private final SubjectTree subjects;

    private Scope(List<String> patterns) {
      subjects = SubjectTree.of(patterns);
    }

    public boolean covers(Message message, ByteKey probe) {
      return subjects.matches(
          message.buffer(), message.subjectOffset(), message.subjectLength(), probe);
    }
  }

  private final boolean isOn;
  private final Map<String, Scope> scopes = new HashMap<>();
  private final Map<String, Set<String>> leafUsers = new HashMap<>();
  private final Set<String> trustingRemotes = new HashSet<>();

  public SenderRules(List<Entry> entries) {
    isOn = !entries.isEmpty();
    Map<String, List<String>> subjects = new HashMap<>();
    for (Entry entry : entries) {
      if (!entry.subjects().isEmpty()) {
        subjects
            .computeIfAbsent(entry.account(), name -> new ArrayList<>())
            .addAll(entry.subjects());
      }
      leafUsers.computeIfAbsent(entry.account(), name -> new HashSet<>()).addAll(entry.leafUsers());
      if (entry.trustsRemotes()) {
        trustingRemotes.add(entry.account());
      }
    }
    for (Map.Entry<String, List<String>> account : subjects.entrySet()) {
      scopes.put(account.getKey(), new Scope(account.getValue()));
    }
  }

  /** Why the subjects of a client's message could forge a sender; empty if they could not. */
  public static String forgery(Message message) {
    if (hasLineEndInSubject(message)) {
      return "verified_sender allows no line end in a subject";
    }
    return isUnreleased(message.buffer(), message.subjectOffset(), message.subjectLength())
            || isUnreleased(message.buffer(), message.replyOffset(), message.replyLength())
        ? "verified_sender reserves the subjects of QoS 2"
        : "";
  }

  /** Streams write a subject into headers, where some clients begin a new line at a bare CR. */
  public static boolean hasLineEndInSubject(Message message) {
    byte[] bytes = message.buffer();
    int end = message.subjectOffset() + message.subjectLength();
    for (int at = message.subjectOffset(); at < end; at++) {
      if (bytes[at] == '\r') {
        return true;
      }
    }
    return false;
  }

  /** What is stored on such a subject is later published as the message of an MQTT client. */
  private static boolean isUnreleased(byte[] bytes, int offset, int length) {
    int prefix = MQTT_UNRELEASED.length;
    return length > prefix
        && Arrays.equals(bytes, offset, offset + prefix, MQTT_UNRELEASED, 0, prefix);
  }

  public boolean isOn() {
    return isOn;
  }

  /** Null if no message of the account gets a sender. */
  public @Nullable Scope scope(String account) {
    return scopes.get(account);
  }

  /**
   * Whether the other end of a leaf node connection may name senders.
   *
   * @param isRemote whether this server has opened the connection
   */
  public boolean trusts(Grant leaf, boolean isRemote) {
    return isRemote
        ? trustingRemotes.contains(leaf.account())
        : !leaf.isAnonymous()
            && leafUsers.getOrDefault(leaf.account(), Set.of()).contains(leaf.user());
  }
}
