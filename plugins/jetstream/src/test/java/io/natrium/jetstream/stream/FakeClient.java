package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.PublishResult;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

/** A client inside a server that keeps what is published as lines of text. */
public final class FakeClient {

  private final List<String> sent = new ArrayList<>();
  private boolean isShowingHeaders;

  /** What was published since the last call: subject and payload. */
  synchronized List<String> take() {
    List<String> taken = List.copyOf(sent);
    sent.clear();
    return taken;
  }

  private synchronized void keep(Message message) {
    String headers = "";
    if (isShowingHeaders && message.headerLength() > 0) {
      headers =
          new String(message.headers(), UTF_8)
              .replace("NATS/1.0\r\n", "")
              .replace("\r\n\r\n", " ")
              .replace("\r\n", " ");
    }
    sent.add(message.subject() + ' ' + headers + new String(message.payload(), UTF_8));
  }

  /** Keeps headers too, as one line. */
  void showHeaders() {
    isShowingHeaders = true;
  }

  public InternalClient client() {
    MessagePublisher publisher =
        proxy(
            MessagePublisher.class,
            message -> {
              keep(message);
              return PublishResult.DELIVERED;
            });
    return (InternalClient)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {InternalClient.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "publisher" -> publisher;
                  case "hasInterest" -> true;
                  case "publish" -> tell((String) arguments[0]);
                  default -> null;
                });
  }

  /** Of events only the subject is kept. */
  private synchronized Object tell(String subject) {
    sent.add(subject);
    return null;
  }

  private interface OnMessage {
    Object accept(Message message);
  }

  private static <T> T proxy(Class<T> type, OnMessage publish) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "publish" -> publish.accept((Message) arguments[arguments.length - 1]);
                  case "answerNoResponders" ->
                      publish.accept(Message.noResponders((Message) arguments[0]));
                  case "flush", "hasInterest" -> true;
                  default -> null;
                }));
  }
}
