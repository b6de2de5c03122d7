package io.natrium.spi.compat;

import io.natrium.spi.Preview;
import io.natrium.spi.auth.ConnectionType;
import io.natrium.spi.config.CertificatePair;
import io.natrium.spi.config.OcspPeerOptions;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.transport.CloseNotice;
import io.natrium.spi.transport.Farewell;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.TlsInfo;
import io.natrium.spi.transport.TlsSpec;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Translates between SPI 0.1 and the current SPI. Thread: any.
 *
 * <p>Where a callback changed, the interface has both forms as default methods. {@code ...ByFormer}
 * is the default of the current form, and {@code ...ByCurrent} that of the former one, so either
 * kind of caller reaches either kind of implementation.
 */
@Preview
@SuppressWarnings("deprecation")
public final class Spi01 {

  /**
   * The SPI version that a plugin's {@code Plugin-Requires} may name instead of the current one.
   */
  public static final String VERSION = "0.1.0";

  private static final FormerCallback ANSWER =
      new FormerCallback(
          MonitorEndpoint.class,
          "answer",
          MonitorRequest.class,
          io.natrium.spi.monitor.JsonOut.class);
  private static final FormerCallback PREPARE =
      new FormerCallback(Listener.class, "prepare", TlsSpec.class);
  private static final FormerCallback START_TLS =
      new FormerCallback(
          StreamChannel.class, "startTls", TlsSpec.class, boolean.class, byte[].class);
  private static final FormerCallback FAREWELL =
      new FormerCallback(StreamHandler.class, "farewell");
  private static final String NO_TLS = "this transport has no TLS";

  private Spi01() {}

  /** Whether a class was built for SPI 0.1, as far as its jar tells. Reads files. */
  public static boolean isTargetOf(Class<?> type) {
    return CallerTypes.isFormer(type);
  }

  // ---- Members whose descriptor stayed while their element type changed

  /** An immutable copy of connection types, which SPI 0.1 gives as names. */
  public static Set<ConnectionType> connectionTypes(Set<?> given) {
    return given.stream().map(Spi01::connectionType).collect(Collectors.toUnmodifiableSet());
  }

  private static ConnectionType connectionType(Object given) {
    return given instanceof String name
        ? ConnectionType.named(name)
            .orElseThrow(() -> new IllegalArgumentException("unknown connection type " + name))
        : (ConnectionType) given;
  }

  /** The result of an accessor: the types, or their names if its caller was built for SPI 0.1. */
  @SuppressWarnings("unchecked")
  public static Set<ConnectionType> typesForCaller(Set<ConnectionType> types) {
    if (types.isEmpty() || !CallerTypes.ofCaller().contains(CallerTypes.Former.TYPE_NAMES)) {
      return types;
    }
    Set<?> names = types.stream().map(Enum::name).collect(Collectors.toUnmodifiableSet());
    return (Set<ConnectionType>) names;
  }

  /** TLS options, which SPI 0.1 gives as a {@link TlsSpec}. */
  public static Optional<TlsOptions> tlsOptions(Optional<?> given) {
    return given.map(tls -> tls instanceof TlsSpec spec ? options(spec) : (TlsOptions) tls);
  }

  /** The result of an accessor: the options, or a spec if its caller was built for SPI 0.1. */
  @SuppressWarnings("unchecked")
  public static Optional<TlsOptions> tlsForCaller(Optional<TlsOptions> tls) {
    if (tls.isEmpty() || !CallerTypes.ofCaller().contains(CallerTypes.Former.TLS_SPEC)) {
      return tls;
    }
    Optional<?> spec = tls.map(Spi01::spec);
    return (Optional<TlsOptions>) spec;
  }

  // ---- TLS

  /** An immutable copy of the certificates of a new {@link TlsOptions} or {@link TlsSpec}. */
  public static <E> List<E> certificates(List<E> given) {
    return new Certificates<>(given);
  }

  /** The options of an empty {@code tls} block. */
  public static TlsOptions defaultTls() {
    return new TlsOptions(
        List.of(),
        "",
        false,
        false,
        false,
        false,
        List.of(),
        List.of(),
        "1.2",
        Duration.ofSeconds(2),
        false,
        Duration.ZERO,
        Set.of(),
        0,
        OcspPeerOptions.NONE,
        false);
  }

  private static TlsSpec spec(TlsOptions options) {
    return Certificates.counterpart(
        options,
        options.certificates(),
        TlsSpec.class,
        () -> TlsSpec.of(options),
        TlsSpec::certificates);
  }

  private static TlsOptions options(TlsSpec spec) {
    return Certificates.counterpart(
        spec, spec.certificates(), TlsOptions.class, () -> convert(spec), TlsOptions::certificates);
  }

  private static TlsOptions convert(TlsSpec spec) {
    return new TlsOptions(
        spec.certificates().stream()
            .map(pair -> new CertificatePair(pair.certificate().toString(), pair.key().toString()))
            .toList(),
        spec.trust().map(Path::toString).orElse(""),
        spec.verify(),
        spec.mapsUsers(),
        false,
        false,
        spec.cipherSuites(),
        spec.curves(),
        spec.minimumVersion().replaceFirst("^TLSv", ""),
        spec.timeout(),
        spec.handshakeFirst(),
        Duration.ZERO,
        spec.pinnedKeys(),
        0,
        spec.ocspPeer(),
        false);
  }

  /** Default of {@link Listener#prepare(TlsOptions)}. */
  public static void prepareByFormer(Listener listener, TlsOptions tls) throws IOException {
    if (!PREPARE.isImplementedBy(listener)) {
      throw new IOException(NO_TLS);
    }
    listener.prepare(spec(tls));
  }

  /** Default of {@link Listener#prepare(TlsSpec)}. */
  public static void prepareByCurrent(Listener listener, TlsSpec spec) throws IOException {
    if (PREPARE.isImplementedBy(listener)) { // called through super
      throw new IOException(NO_TLS);
    }
    listener.prepare(options(spec));
  }

  /** Default of {@link StreamChannel#startTls(TlsOptions, boolean, byte[])}. */
  public static CompletionStage<TlsInfo> startTlsByFormer(
      StreamChannel channel, TlsOptions tls, boolean asClient, byte[] received) {
    START_TLS.requireOf(channel);
    return channel.startTls(spec(tls), asClient, received);
  }

  /** Default of {@link StreamChannel#startTls(TlsSpec, boolean, byte[])}. */
  public static CompletionStage<TlsInfo> startTlsByCurrent(
      StreamChannel channel, TlsSpec spec, boolean asClient, byte[] received) {
    return channel.startTls(options(spec), asClient, received);
  }

  // ---- Close notices

  /** Default of {@link StreamHandler#closeNotice}. */
  public static Optional<CloseNotice> noticeByFormer(StreamHandler handler) {
    return FAREWELL.isImplementedBy(handler)
        ? handler
            .farewell()
            .map(said -> new CloseNotice(CloseNotice.Kind.valueOf(said.kind().name()), said.text()))
        : Optional.empty();
  }

  /** Default of {@link StreamHandler#farewell}. */
  public static Optional<Farewell> farewellByCurrent(StreamHandler handler) {
    return FAREWELL.isImplementedBy(handler) // called through super
        ? Optional.empty()
        : handler
            .closeNotice()
            .map(said -> new Farewell(Farewell.Kind.valueOf(said.kind().name()), said.text()));
  }

  // ---- Monitoring

  /** Default of {@link MonitorEndpoint#answer(MonitorRequest, JsonOut)}. */
  public static void answerByFormer(
      MonitorEndpoint endpoint, MonitorRequest request, io.natrium.spi.monitor.JsonOut out) {
    ANSWER.requireOf(endpoint);
    try {
      endpoint.answer(request, out);
    } catch (BadMonitorRequest bad) { // SPI 0.1 promised code 400 on system subjects too
      throw (JsonException) new JsonException(bad.getMessage()).initCause(bad);
    }
  }

  /** Default of {@link MonitorEndpoint#answer(MonitorRequest, io.natrium.spi.monitor.JsonOut)}. */
  public static void answerByCurrent(
      MonitorEndpoint endpoint, MonitorRequest request, io.natrium.spi.monitor.JsonOut out) {
    JsonOut document = out instanceof JsonOut current ? current : new JsonOut();
    try {
      endpoint.answer(request, document);
    } catch (JsonException bad) {
      throw (BadMonitorRequest) new BadMonitorRequest(bad.getMessage()).initCause(bad);
    }
    if (!(out instanceof JsonOut) && !document.isEmpty()) { // the caller has a writer of its own
      replay(JsonObject.read("{\"value\":" + document.text() + '}').members().get("value"), out);
    }
  }

  private static void replay(@Nullable Object value, io.natrium.spi.monitor.JsonOut out) {
    if (value instanceof Map<?, ?> fields) {
      out.beginObject();
      fields.forEach(
          (name, field) -> {
            out.name((String) name);
            replay(field, out);
          });
      out.endObject();
    } else if (value instanceof List<?> elements) {
      out.beginArray();
      elements.forEach(element -> replay(element, out));
      out.endArray();
    } else if (value == null) {
      out.value(null);
    } else {
      scalar(value, out);
    }
  }

  private static void scalar(@Nullable Object value, io.natrium.spi.monitor.JsonOut out) {
    if (value instanceof Boolean flag) {
      out.value(flag.booleanValue());
    } else if (value instanceof Double || value instanceof Float) {
      out.value(((Number) value).doubleValue());
    } else if (value instanceof Number number) {
      out.value(number.longValue());
    } else {
      out.value(String.valueOf(value));
    }
  }

  /** Writes the fields that a supplier gives as an object, or nothing if there are none. */
  public static Consumer<JsonOut> writer(Supplier<Map<String, Object>> content) {
    return out -> {
      Map<String, Object> fields = content.get();
      if (!fields.isEmpty()) {
        out.beginObject();
        fields.forEach((name, value) -> scalar(value, out.name(name)));
        out.endObject();
      }
    };
  }

  /** The scalar options of a monitoring request as text. */
  public static Map<String, String> parameters(Map<String, Object> options) {
    Map<String, String> texts = new HashMap<>();
    options.forEach(
        (name, value) -> {
          if (!(value instanceof List || value instanceof Map)) {
            texts.put(name, value.toString());
          }
        });
    return Map.copyOf(texts);
  }

  // ---- The with methods of option records

  /** A copy of a public record with another value of one component. */
  @SuppressWarnings("unchecked")
  public static <R extends Record> R with(R record, String component, @Nullable Object value) {
    RecordComponent[] components = record.getClass().getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    @Nullable Object[] values = new Object[components.length];
    try {
      for (int i = 0; i < components.length; i++) {
        types[i] = components[i].getType();
        values[i] =
            components[i].getName().equals(component)
                ? value
                : components[i].getAccessor().invoke(record);
      }
      return (R) record.getClass().getConstructor(types).newInstance(values);
    } catch (InvocationTargetException invalid) {
      throw invalid.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(invalid);
    } catch (ReflectiveOperationException hidden) {
      throw new IllegalArgumentException(record.getClass() + " is not public", hidden);
    }
  }
}
