package io.natrium.s3;

import com.github.davidmoten.aws.lw.client.Request;
import io.natrium.spi.config.ConfigFields;
import java.util.Set;

/**
 * The server-side encryption that uploads ask for. Immutable.
 *
 * @param algorithm empty for the bucket's default
 * @param kmsKeyId empty for the server's default key
 */
record ServerEncryption(String algorithm, String kmsKeyId) {
  static final String HEADER = "x-amz-server-side-encryption";
  static final String KMS = "aws:kms";

  static ServerEncryption read(ConfigFields fields) {
    String algorithm = fields.text("server_side_encryption").orElse("");
    if (fields.has("server_side_encryption") && !Set.of("AES256", KMS).contains(algorithm)) {
      fields.error("server_side_encryption", "server_side_encryption is \"AES256\" or \"aws:kms\"");
    }
    String keyId = fields.text("kms_key_id").orElse("");
    if (fields.has("kms_key_id")) {
      if (!algorithm.equals(KMS)) {
        fields.error("kms_key_id", "kms_key_id needs server_side_encryption: \"aws:kms\"");
      } else if (!keyId.matches("\\p{Graph}{1,2048}")) {
        fields.error("kms_key_id", "kms_key_id is the ID, alias or ARN of a key");
      }
    }
    return new ServerEncryption(algorithm, keyId);
  }

  /** Only for uploads: S3 rejects a read that has these headers. */
  void addTo(Request upload) {
    if (!algorithm.isEmpty()) {
      upload.header(HEADER, algorithm);
    }
    if (!kmsKeyId.isEmpty()) {
      upload.header(HEADER + "-aws-kms-key-id", kmsKeyId);
    }
  }
}
