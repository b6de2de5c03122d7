package io.natrium.jetstream.backup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.cold.ArchiveStatus;
import io.natrium.jetstream.cold.Standing;
import io.natrium.jetstream.cold.Upkeep;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ErrorCode;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UploadPacingTest {
  private static final ApiError FULL = ErrorCode.INSUFFICIENT_RESOURCES.with();

  private final UploadPacing pacing =
      new UploadPacing(new ArchivePolicy("cold", -1, 100, false), 0);

  private long allowance(long second, long local, long remote, long free, String problem) {
    Upkeep.Progress progress = new Upkeep.Progress("cold", 0, 0, problem, Standing.OWNER);
    return pacing.allowance(
        new ArchiveStatus(local, remote, remote, 0, 1, progress, ""),
        free,
        TimeUnit.SECONDS.toNanos(second));
  }

  private void assertGivesUp(ApiError refusal, String reason) {
    String text = assertThrows(ApiException.class, () -> pacing.refused(refusal)).getMessage();
    assertTrue(text.contains(refusal.description()) && text.contains(reason), text);
  }

  @Test
  void shouldLeaveAQuarterOfTheRoomToOtherStreams() {
    assertEquals(600, allowance(0, 100, 0, 800, ""));
    assertEquals(0, allowance(1, 700, 0, 200, ""));
    assertEquals(400, allowance(2, 300, 400, 600, ""));
  }

  @Test
  void shouldWaitForAsLongAsUploadsEnd() {
    for (int minute = 0; minute < 60; minute++) {
      assertEquals(0, allowance(60L * minute, 900, minute / 4, 0, ""));
      assertDoesNotThrow(() -> pacing.refused(FULL));
    }
  }

  @Test
  void shouldTakeTheRestOfTheRoomAndThenFailIfUploadsFail() {
    assertEquals(0, allowance(59, 700, 0, 200, "status 503"));
    assertEquals(Long.MAX_VALUE, allowance(60, 700, 0, 200, "status 503"));
    assertGivesUp(ErrorCode.ACCOUNT_RESOURCES_EXCEEDED.with(), "status 503");
  }

  @Test
  void shouldFailIfUploadsHang() {
    assertEquals(0, allowance(299, 900, 0, 0, ""));
    allowance(300, 900, 0, 0, "");
    assertGivesUp(FULL, "archive cold has taken no upload for 5 minutes");
  }

  @Test
  void shouldFailSoonIfThePolicyKeepsMoreThanFits() {
    allowance(9, 50, 0, 0, "");
    assertDoesNotThrow(() -> pacing.refused(FULL));
    allowance(10, 50, 0, 0, "");
    assertGivesUp(FULL, "natrium.local_bytes");
  }

  @Test
  void shouldNotWaitAfterOtherRefusals() {
    assertGivesUp(ErrorCode.STREAM_SEALED.with(), "sealed");
  }
}
