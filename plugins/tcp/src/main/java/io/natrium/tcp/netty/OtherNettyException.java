package io.natrium.tcp.netty;

/** An application that embeds the server has another version of Netty than this plugin needs. */
public final class OtherNettyException extends IllegalStateException {

  private static final long serialVersionUID = 1L;
  private static final String BOM = "io.netty:netty-bom:4.2.22.Final";

  /** Says what to change about a class or method of Netty that is missing. */
  public OtherNettyException(LinkageError missing) {
    super(
        "natrium-plugin-tcp needs another version of Netty than is on the class path: depend on"
            + " io.natrium:natrium-embedded instead, which brings its own Netty, or import "
            + BOM
            + " before all other bills of materials (Gradle: enforcedPlatform(\""
            + BOM
            + "\"))",
        missing);
  }
}
