package io.natrium.jetstream.config;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.spi.subject.Subjects;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class SubjectOverlapTest {

  private static final List<String> SUBJECTS =
      List.of(
          "a", "ab", "b", "*", ">", "a*", "a>", "a.b", "a.bc", "ab.c", "a.*", "a.>", "*.b", "*.c",
          "a.b.c", "a.*.c", "a.*.d", "ä.b", "ö.b");

  private record OneStream(StreamConfig only) implements ConfiguredStreams {
    @Override
    public List<String> names() {
      return List.of(only.name());
    }

    @Override
    public Optional<StreamConfig> config(String name) {
      return Optional.of(only).filter(config -> config.name().equals(name));
    }
  }

  private static StreamConfig stream(String name, String subject) {
    return StreamConfig.builder().name(name).subjects(List.of(subject)).build();
  }

  @Test
  void shouldRejectExactlyThePairsOfSubjectsThatOverlap() {
    for (String taken : SUBJECTS) {
      StreamRules rules =
          new StreamRules(
              ServerLimits.DEFAULT,
              AccountLimits.NONE,
              new OneStream(stream("OLD", taken)),
              Optional.empty());
      for (String wanted : SUBJECTS) {
        Executable check = () -> rules.requireFree(stream("NEW", wanted));
        if (Subjects.overlap(taken, wanted)) {
          assertThrows(ApiException.class, check, taken + " and " + wanted);
        } else {
          assertDoesNotThrow(check, taken + " and " + wanted);
        }
      }
    }
  }
}
