package io.natrium.s3;

import io.natrium.spi.store.ArchiveStore;
import io.natrium.spi.store.ConditionalWrites;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/** Objects in a bucket of S3. Thread: any. */
final class S3Store implements ArchiveStore {
  private final S3Client client;
  private final Requests requests;
  private final ConditionalWrites conditions;

  S3Store(S3Client client, Requests requests) {
    this.client = client;
    this.requests = requests;
    conditions = new S3Conditions(client, requests);
  }

  @Override
  public CompletionStage<Void> put(String name, byte[] content) {
    Callable<Boolean> put =
        () -> {
          client.put(name, content);
          return true;
        };
    return requests.upload(content.length, put).thenRun(() -> {});
  }

  @Override
  public CompletionStage<Optional<byte[]>> get(String name, long offset, int length) {
    return requests.download(
        length, () -> client.get(name, offset, length).map(S3Client.Part::bytes));
  }

  @Override
  public CompletionStage<Page> list(String prefix, String from) {
    return requests.run(() -> client.list(prefix, from));
  }

  @Override
  public CompletionStage<Void> delete(String name) {
    Callable<Boolean> delete =
        () -> {
          client.delete(name);
          return true;
        };
    return requests.run(delete).thenRun(() -> {});
  }

  @Override
  public Optional<ConditionalWrites> conditionalWrites() {
    return Optional.of(conditions);
  }
}
